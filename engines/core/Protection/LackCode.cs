namespace Ham4Db.Core.Protection;

/// <summary>The values of <see cref="ProtectionLack.Code"/>. Scripts depend on them.</summary>
internal static class LackCode
{
    public const string NotObserved = "not-observed";
    public const string ManagedElsewhere = "managed-elsewhere";
    public const string Paused = "paused";
    public const string TooFewServers = "too-few-servers";
    public const string NoPrimary = "no-primary";
    public const string ServerUnreachable = "server-unreachable";
    public const string NotReplicating = "not-replicating";
    public const string NoGtid = "no-gtid";
    public const string NoBinaryLog = "no-binary-log";
    public const string ReplicationFilters = "replication-filters";
    public const string NoAgent = "no-agent";
    public const string AgentUnanswered = "agent-unanswered";
    public const string AgentUnproven = "agent-unproven";
    public const string CommitsDoNotWait = "commits-do-not-wait";
    public const string TooFewAcknowledgers = "too-few-acknowledgers";
    public const string ForeignAcknowledger = "foreign-acknowledger";
    public const string CannotWait = "cannot-wait";
    public const string WaitTimesOut = "wait-times-out";
    public const string CommitsAlone = "commits-alone";
    public const string WeakWaitPoint = "weak-wait-point";
    public const string DegradePolicy = "degrade-policy";
    public const string WeakDurability = "weak-durability";
    public const string StartUnknown = "start-unknown";
    public const string StartsWritable = "starts-writable";
    public const string StartsAcknowledging = "starts-acknowledging";
    public const string AccountsUnknown = "accounts-unknown";
    public const string PrivilegedAccounts = "privileged-accounts";
    public const string DataLossPolicy = "data-loss-policy";
    public const string FailoverNotAutomatic = "failover-not-automatic";
    public const string FailoverBlocked = "failover-blocked";
    public const string NoMajorityQuorum = "no-majority-quorum";
    public const string SelfFencingOff = "self-fencing-off";
    public const string MissingWitnesses = "missing-witnesses";
    public const string NoElections = "no-elections";
}
