using Ham4Db.OpenGaussAgent.Fencing;

namespace Ham4Db.OpenGaussAgent.Registration;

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
    LeaseBody? Lease
);

/// <summary>The request for the write lease.</summary>
internal sealed record LeaseBody(IReadOnlyList<string> Witnesses, bool IsSuspended);

/// <summary>A manager's answer. A refusal has only a detail.</summary>
internal sealed record RegistrationAnswer(LeaseTerms? Lease, string? Warning, string? Detail);
