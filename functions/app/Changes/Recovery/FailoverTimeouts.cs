namespace Ham4Db.Functions.Changes;

/// <summary>The timeouts of a failover that depend on each other. A test checks the inequalities that are stated here.</summary>
/// <remarks>
/// A manager that is suspended between its last lock check and the statement that promotes must not send that statement
/// after another manager has taken the locks. The server closes the promoting session first, because
/// <c>LockConfirmationAge + PromotionSessionIdle &lt; LockSessionIdle</c>.
/// </remarks>
public static class FailoverTimeouts
{
    /// <summary>A server closes an idle session that holds the primary lock, so a hung manager loses the lock.</summary>
    public static readonly TimeSpan LockSessionIdle = TimeSpan.FromSeconds(6);

    /// <summary>A server closes the session that promotes it if that session is idle for this long.</summary>
    public static readonly TimeSpan PromotionSessionIdle = TimeSpan.FromSeconds(3);

    /// <summary>The maximum age of the last lock confirmation at the time of a change.</summary>
    public static readonly TimeSpan LockConfirmationAge = TimeSpan.FromMilliseconds(2500);

    /// <summary>How often the locks are confirmed: <c>LockKeepAlive &lt; LockConfirmationAge</c>.</summary>
    public static readonly TimeSpan LockKeepAlive = TimeSpan.FromMilliseconds(1500);

    /// <summary>How long a manager waits for the locks: <c>LockWait &gt; LockSessionIdle</c>, to outlast a hung holder.</summary>
    public static readonly TimeSpan LockWait = TimeSpan.FromSeconds(9);

    /// <summary>
    /// How long a silent primary's failover waits for the other managers' opinions: a heartbeat to ask, one to answer,
    /// and a ping, all on a busy machine. The wait has a limit because managers of earlier releases give no opinion.
    /// <c>ManagerOpinions &lt; default tolerance</c>, so it adds nothing by default.
    /// </summary>
    public static readonly TimeSpan ManagerOpinions = TimeSpan.FromSeconds(9);

    /// <summary>
    /// How long before the end of the tolerance the replicas are examined for a hang. It covers the pause between two
    /// rounds of pings (2 s) and an overdue heartbeat (3 s), so that the verdict is ready when the tolerance ends.
    /// </summary>
    public static readonly TimeSpan HangCheckLead = TimeSpan.FromSeconds(5);

    /// <summary>The timeout of the full probes that a failover takes of all members.</summary>
    public static readonly TimeSpan Probe = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a failover lets the routers test their connections, while it isolates the old primary. Only silence takes
    /// that long, and a busy router that runs out of time would let an unreachable server be promoted.
    /// </summary>
    public static readonly TimeSpan RouterReach = TimeSpan.FromSeconds(1);

    /// <summary>The timeout of a ping or a fence request to a primary that this process has just found dead.</summary>
    public static readonly TimeSpan DeadPrimary = TimeSpan.FromMilliseconds(150);
}
