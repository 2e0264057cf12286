namespace Ham4Db.Functions.Records;

/// <summary>
/// How long a probe waits before it treats a server as dead. The process that detected the failure has checked it many
/// times and needs only a quick confirmation. Any other process has seen nothing itself, so it waits for a busy server.
/// </summary>
public static class ProbeTimeouts
{
    /// <summary>The time within which a running server responds, even under heavy load.</summary>
    public static readonly TimeSpan Patient = TimeSpan.FromSeconds(3);

    /// <summary>The time to wait for an answer.</summary>
    /// <param name="process">The process that asks.</param>
    /// <param name="seenBy">The process that found the primary dead; empty for none.</param>
    /// <param name="quick">What suffices for that process.</param>
    public static TimeSpan Patience(ThisProcess process, string seenBy, TimeSpan quick) =>
        seenBy == process.Id ? quick : Patient;
}
