using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Api;

/// <summary>An agent beside an instance.</summary>
/// <param name="Id">Where it listens: address:port.</param>
/// <param name="State">Whether it makes itself heard.</param>
/// <param name="FirstSeenAt">When it was first heard (UTC).</param>
/// <param name="SeenAt">When it was last heard (UTC); by this process, or as another wrote it down, which is done every half minute.</param>
/// <param name="LostAfterSeconds">The silence after which it is lost.</param>
/// <param name="Engine">Engine of its instance.</param>
/// <param name="Instance">Its instance; null where it does not say which.</param>
/// <param name="ClusterId">Cluster of its instance; null while that is not known.</param>
/// <param name="Address">Host name or address that it gave.</param>
/// <param name="AgentPort">Port of the agent.</param>
/// <param name="UsesTls">Whether it is spoken to over TLS.</param>
/// <param name="Protocol">How it speaks.</param>
/// <param name="NodeName">What it calls its node.</param>
/// <param name="ClusterName">What it calls its cluster.</param>
/// <param name="Version">Its version.</param>
/// <param name="IntervalSeconds">Seconds between two heartbeats.</param>
/// <param name="SelfFencingSeconds">The longest time until a primary that was cut off accepts no write; 0 where it does not fence itself.</param>
/// <param name="Warnings">What is not as it should be, in words.</param>
internal sealed record AgentView(
    string Id,
    AgentState State,
    DateTimeOffset FirstSeenAt,
    DateTimeOffset SeenAt,
    double LostAfterSeconds,
    string Engine,
    InstanceKey? Instance,
    string? ClusterId,
    string Address,
    int AgentPort,
    bool UsesTls,
    AgentProtocol Protocol,
    string NodeName,
    string ClusterName,
    string Version,
    double IntervalSeconds,
    double SelfFencingSeconds,
    IReadOnlyList<string> Warnings
)
{
    public static AgentView Of(
        AgentRecord agent,
        string? clusterId,
        IReadOnlyList<string> warnings,
        DateTimeOffset now
    ) =>
        new(
            agent.Report.Id,
            AgentFreshness.StateOf(agent, now),
            agent.FirstSeenAt,
            agent.SeenAt,
            AgentFreshness.LostAfter(agent.Report).TotalSeconds,
            EngineSegment.Word(agent.Report.Engine),
            agent.Instance,
            clusterId,
            agent.Report.Address,
            agent.Report.AgentPort,
            agent.Report.UsesTls,
            agent.Report.Protocol,
            agent.Report.NodeName,
            agent.Report.ClusterName,
            agent.Report.Version,
            agent.Report.IntervalSeconds,
            agent.Report.SelfFencingSeconds,
            warnings
        );
}

/// <summary>What an agent reports with each heartbeat. Members that are not known here are left alone: agents may be newer than the service.</summary>
/// <param name="Engine">Engine of its instance: <c>opengauss</c> or <c>postgresql</c>.</param>
/// <param name="Address">Host name or address under which the service reaches it and its instance.</param>
/// <param name="Port">Port of the instance.</param>
/// <param name="AgentPort">Port of the agent.</param>
/// <param name="Tls">Whether the agent is spoken to over TLS.</param>
/// <param name="NodeName">What its node is called.</param>
/// <param name="ClusterName">What its cluster is called.</param>
/// <param name="AgentVersion">Its version.</param>
/// <param name="IntervalSeconds">Seconds between two heartbeats.</param>
/// <param name="SelfFencingSeconds">The longest time until a primary that was cut off accepts no write; 0 where it does not fence itself.</param>
/// <param name="Managers">How many manager addresses the agent sends heartbeats to.</param>
/// <param name="Lease">Requests the write lease.</param>
/// <param name="NeedsServer">The agent has yet to prove its server, and asks for a description of the one at its address.</param>
/// <param name="IdentityProblem">Why the agent's server is not the one at its address. Such a heartbeat registers nothing.</param>
/// <param name="CertificateExpiresAt">When the agent's certificate expires, if its renewal is overdue.</param>
/// <param name="SilenceOf">Asks for how long the agent of this primary has not requested its write lease.</param>
/// <param name="IsDiskFull">The agent cannot write to its state directory.</param>
/// <param name="IsWatchdogBroken">The agent cannot use the hardware watchdog that is configured.</param>
/// <param name="Pause">The latest start or end of a pause, as a manager has given it to the agent.</param>
internal sealed record AgentBody(
    string? Engine,
    string? Address,
    int? Port,
    int? AgentPort,
    bool? Tls,
    string? NodeName,
    string? ClusterName,
    string? AgentVersion,
    double? IntervalSeconds,
    double? SelfFencingSeconds,
    int? Managers = null,
    LeaseBody? Lease = null,
    bool? NeedsServer = null,
    string? IdentityProblem = null,
    DateTimeOffset? CertificateExpiresAt = null,
    string? SilenceOf = null,
    bool? IsDiskFull = null,
    bool? IsWatchdogBroken = null,
    string? Pause = null
);

/// <summary>An agent's request for its server's write lease.</summary>
/// <param name="Witnesses">The replicas that renew the lease.</param>
/// <param name="IsSuspended">The lease expired, and the agent has suspended the server.</param>
/// <param name="Late">The witnesses whose agents have missed a renewal. The manager asks those replicas instead.</param>
/// <param name="Unreached">The witnesses whose agents have been silent for 30 s.</param>
internal sealed record LeaseBody(
    IReadOnlyList<string>? Witnesses,
    bool? IsSuspended,
    IReadOnlyList<string>? Late = null,
    IReadOnlyList<string>? Unreached = null
);

/// <summary>The answer to a heartbeat.</summary>
/// <param name="Id">The agent.</param>
/// <param name="Warning">What puts its cluster in danger, in words; null for nothing.</param>
/// <param name="Lease">The terms of the write lease; null unless it was requested.</param>
/// <param name="Server">The server at the agent's address; null unless it was requested and has just responded.</param>
/// <param name="SilentMilliseconds">The answer to <c>silenceOf</c>; null if it was not asked, or this manager cannot tell.</param>
internal sealed record HeartbeatView(
    string Id,
    string? Warning,
    LeaseTerms? Lease,
    NamedServer? Server,
    double? SilentMilliseconds = null
);
