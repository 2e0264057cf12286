using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Registration;

/// <summary>What a manager is told.</summary>
internal sealed record RegistrationBody(
    string Engine,
    string Address,
    int Port,
    int AgentPort,
    bool Tls,
    string NodeName,
    string ClusterName,
    string AgentVersion,
    double IntervalSeconds,
    double SelfFencingSeconds,
    int Managers,
    LeaseBody? Lease,
    bool NeedsServer,
    string? IdentityProblem,
    DateTimeOffset? CertificateExpiresAt,
    bool IsDiskFull,
    bool IsWatchdogBroken,
    string? Pause,
    string? SilenceOf = null
);

/// <summary>The request for the write lease.</summary>
internal sealed record LeaseBody(
    IReadOnlyList<string> Witnesses,
    bool IsSuspended,
    IReadOnlyList<string> Late,
    IReadOnlyList<string> Unreached
);

/// <summary>A manager's answer. A refusal has only a detail.</summary>
internal sealed record RegistrationAnswer(
    LeaseTerms? Lease,
    string? Warning,
    string? Detail,
    NamedServer? Server,
    double? SilentMilliseconds = null
);
