namespace Ham4Db.Functions.Monitoring;

/// <summary>What a primary has lost in a restart.</summary>
/// <param name="IsKnown">False if a server did not respond, so that the primary has to be examined again.</param>
/// <param name="Missing">The transactions or the log position that it lacks.</param>
public sealed record RestartLoss(bool IsKnown, string Missing)
{
    /// <summary>It has lost nothing.</summary>
    public static RestartLoss None { get; } = Of("");

    /// <summary>The examination had no result.</summary>
    public static RestartLoss Unknown { get; } = new(IsKnown: false, "");

    /// <summary>A known result.</summary>
    public static RestartLoss Of(string missing) => new(IsKnown: true, missing);
}
