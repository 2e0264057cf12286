namespace Ham4Db.Core.Health;

/// <summary>The values of <see cref="HealthReason.Code"/>. Alert rules depend on them.</summary>
internal static class HealthCode
{
    public const string NoWritablePrimary = "no-writable-primary";
    public const string NoNewConnections = "no-new-connections";
    public const string CommitsBlocked = "commits-blocked";
    public const string NotMonitored = "not-monitored";
    public const string StoreUnreachable = "store-unreachable";
    public const string ManagedElsewhere = "managed-elsewhere";
    public const string Paused = "paused";
    public const string PauseOverdue = "pause-overdue";
    public const string Recovering = "recovering";
    public const string NoPrimary = "no-primary";
    public const string PrimaryProblem = "primary-problem";
    public const string DurabilityLost = "durability-lost";
    public const string ReplicaUnreachable = "replica-unreachable";
    public const string ReplicaNotReplicating = "replica-not-replicating";
    public const string ReplicaLagging = "replica-lagging";
    public const string FormerPrimaryNotFenced = "former-primary-not-fenced";
    public const string FormerPrimaryDiverged = "former-primary-diverged";
    public const string FormerPrimaryDown = "former-primary-down";
    public const string FormerPrimaryNotRejoined = "former-primary-not-rejoined";
    public const string FailoverNotAutomatic = "failover-not-automatic";
    public const string FailoverBlocked = "failover-blocked";
    public const string CheckFailed = "check-failed";
    public const string FailoverBlocksCommits = "failover-blocks-commits";
    public const string RouterProblem = "router-problem";
    public const string AgentProblem = "agent-problem";
    public const string ManagerMissing = "manager-missing";
    public const string ManagerOverloaded = "manager-overloaded";
    public const string CertificateExpiring = "certificate-expiring";
    public const string FailoverHeld = "failover-held";
    public const string DiskFilling = "disk-filling";
    public const string WeakCandidate = "weak-candidate";
    public const string Drift = "drift";
    public const string TopologyWarning = "topology-warning";
}
