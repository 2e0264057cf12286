namespace Ham4Db.Functions.Recovery.Rejoin;

/// <summary>A rejoin is asked for on what was last seen. Somebody else, such as a manager with another store, may have moved the role of the primary since.</summary>
internal static class StaleRejoin
{
    /// <summary>Why an instance must be left as it is; empty where the rejoin may go on.</summary>
    /// <param name="mine">The instance, as it is now.</param>
    /// <param name="theirs">Whom it is to follow, as that is now.</param>
    public static string Explain(InstanceSnapshot mine, InstanceSnapshot theirs) =>
        theirs switch
        {
            { IsReadOnly: true, Replication: { IsRunning: true } status } =>
                $"{theirs.Key} is no longer a primary: it replicates from {status.Source}.",
            // If it is no rightful primary it is fenced, and rejoins then.
            { IsReadOnly: true } when mine is { IsReadOnly: false, IsReplica: false } =>
                $"it accepts writes and {theirs.Key} does not: another operator may have promoted it.",
            _ => "",
        };
}
