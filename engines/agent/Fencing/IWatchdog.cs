namespace Ham4Db.Agent.Fencing;

/// <summary>Fences the server when the agent can no longer do that itself.</summary>
internal interface IWatchdog
{
    /// <summary>It would not fence the server in time.</summary>
    bool IsBroken => false;

    /// <summary>Reports that the loop that guards the lease runs. It does not throw, and does not wait for another process.</summary>
    /// <param name="deadline">The time until the server must be fenced, unless it is fed again; null if there is nothing to fence.</param>
    void Feed(TimeSpan? deadline);
}
