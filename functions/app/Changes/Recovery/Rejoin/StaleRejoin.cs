namespace Ham4Db.Functions.Changes;

/// <summary>A rejoin is requested from the last probe. An operator or a manager with another store may have changed the primary since.</summary>
internal static class StaleRejoin
{
    /// <summary>Why an instance must be left as it is; null if the rejoin may continue.</summary>
    /// <param name="mine">The instance, as it is now.</param>
    /// <param name="theirs">Whom it is to follow, as that is now.</param>
    public static string? FindObjection(InstanceSnapshot mine, InstanceSnapshot theirs) =>
        theirs switch
        {
            { IsReadOnly: true, Replication: { IsRunning: true } status } =>
                $"{theirs.Key} is no longer a primary: it replicates from {status.Source}.",
            // If it is no rightful primary it is fenced, and rejoins then.
            { IsReadOnly: true } when mine is { IsReadOnly: false, IsReplica: false } =>
                $"it accepts writes and {theirs.Key} does not: another operator may have promoted it.",
            _ => null,
        };
}
