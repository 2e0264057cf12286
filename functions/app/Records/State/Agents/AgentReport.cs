using System.Text.Json.Serialization;

namespace Ham4Db.Functions.Records;

/// <summary>What an agent says of itself with each heartbeat.</summary>
public sealed record AgentReport
{
    /// <summary>Engine of its instance.</summary>
    public required DatabaseEngine Engine { get; init; }

    /// <summary>Host name or address under which it, and its instance, are reached; without brackets.</summary>
    public required string Address { get; init; }

    /// <summary>Port of the agent.</summary>
    public required int AgentPort { get; init; }

    /// <summary>Port of its instance; null where it does not say (<see cref="AgentProtocol.Original"/>).</summary>
    public int? Port { get; init; }

    /// <summary>Whether it is spoken to over TLS.</summary>
    public bool UsesTls { get; init; }

    /// <summary>What its node is called; empty where it does not say.</summary>
    public string NodeName { get; init; } = "";

    /// <summary>What its cluster is called; empty where it does not say.</summary>
    public string ClusterName { get; init; } = "";

    /// <summary>Version of the agent; empty where it does not say.</summary>
    public string Version { get; init; } = "";

    /// <summary>Seconds between two heartbeats.</summary>
    public required double IntervalSeconds { get; init; }

    /// <summary>The longest time, in seconds, for which a primary that is cut off accepts writes; 0 where it does not fence itself.</summary>
    public double SelfFencingSeconds { get; init; }

    /// <summary>How many manager addresses it sends heartbeats to; 0 if it does not say.</summary>
    public int Managers { get; init; }

    /// <summary>The replicas that renew its write lease, separated by spaces so that reports compare by value; null if it uses no lease.</summary>
    public string? LeaseWitnesses { get; init; }

    /// <summary>It has suspended its server because the write lease expired.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>The witnesses whose agents have not confirmed the lease for 30 s, separated by spaces.</summary>
    public string UnreachedWitnesses { get; init; } = "";

    /// <summary>When its certificate expires; null unless the renewal is overdue.</summary>
    public DateTimeOffset? CertificateExpiresAt { get; init; }

    /// <summary>It cannot write to its state directory.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>The agent cannot use the hardware watchdog that is configured.</summary>
    public bool IsWatchdogBroken { get; init; }

    /// <summary>The latest start or end of a pause that it keeps; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClusterPause? Pause { get; init; }

    /// <summary>How it speaks.</summary>
    public AgentProtocol Protocol { get; init; }

    /// <summary>What tells it from all others: where it listens.</summary>
    public string Id => AgentId.Of(Address, AgentPort);

    /// <summary>The report without what changes with the role of its server.</summary>
    public AgentReport WithoutLease() =>
        this with
        {
            SelfFencingSeconds = 0,
            LeaseWitnesses = null,
            UnreachedWitnesses = "",
            IsSuspended = false,
        };
}
