namespace Ham4Db.Simulator.Scenarios;

internal enum SimEngine
{
    MySql,
    MariaDb,
    PostgreSql,
    OpenGauss,
}

/// <summary>Whether commits wait for a replica.</summary>
internal enum Waiting
{
    Forever,

    /// <summary>The semi-synchronous timeout is one second. Only MySQL and MariaDB have one.</summary>
    Briefly,
    Never,
}

/// <summary>A cluster and its managers. The defaults are a protected cluster.</summary>
internal sealed record Setup(SimEngine Engine)
{
    /// <summary>The index of each server's source; the first server is the primary.</summary>
    public IReadOnlyList<int> SourceOf { get; init; } = [-1, 0, 0];

    /// <summary>Several managers share a store on a host of its own.</summary>
    public int Managers { get; init; } = 1;

    /// <summary>The shared store is on the cluster itself instead, as in the recommended layout.</summary>
    public bool HostsStore { get; init; }

    public bool HasAgents { get; init; } = true;

    public bool HasRouter { get; init; }

    public Waiting Waiting { get; init; }

    public bool RequiresNoLoss { get; init; } = true;

    /// <summary>The first primary's my.cnf lacks read_only.</summary>
    public bool StartsWritable { get; init; }

    /// <summary>The boot script of openGauss has -M standby. No seed draws this, because every restart then fails over.</summary>
    public bool BootsAsStandby { get; init; }

    /// <summary>A power failure loses the last second of the log.</summary>
    public bool SkipsSync { get; init; }

    /// <summary>PostgreSQL clients begin every transaction with READ WRITE, as some drivers do.</summary>
    public bool ClientsAskForWrites { get; init; }

    /// <summary>The last server is 20 ms away.</summary>
    public bool HasDistantServer { get; init; }

    /// <summary>The last server has the promotion rule prefer, so a candidate may have to catch up first.</summary>
    public bool HasPreferredServer { get; init; }

    /// <summary>Replicas always apply 400 ms late, as under a heavy load.</summary>
    public bool IsBusy { get; init; }

    /// <summary>After this silence a replica drops its connection.</summary>
    public int ReceiverTimeoutSeconds { get; init; } = 4;

    public int ToleranceSeconds { get; init; } = 10;

    public int PollSeconds { get; init; } = 5;

    /// <summary>The agents' Server:IntervalSeconds. A cluster needs two heartbeats to become protected.</summary>
    public int HeartbeatSeconds { get; init; } = 10;

    /// <summary>RecoveryPeriodBlockSeconds is 1 instead of its default.</summary>
    public bool RepeatsFailovers { get; init; } = true;

    /// <summary>RecoverNonWriteableMaster is on.</summary>
    public bool ReopensPrimary { get; init; } = true;

    /// <summary>AutoRebuildClusterFilters matches the cluster.</summary>
    public bool RebuildsAutomatically { get; init; } = true;

    /// <summary>The zone of each server, if commits have to reach another zone; otherwise empty.</summary>
    public IReadOnlyList<string> Zones { get; init; } = [];

    /// <summary>How many of the last servers are at a standby site, 30 ms away.</summary>
    public int StandbyServers { get; init; }

    /// <summary>As on a joined host, systemd watches each agent, and the agent restarts a crashed server.</summary>
    public bool IsSupervised { get; init; }

    /// <summary>The number of a server that is never promoted and never acknowledges; 0 for none.</summary>
    public int ReportingServer { get; init; }

    /// <summary>The number of a server with a higher promotion priority; 0 for none.</summary>
    public int PriorityServer { get; init; }

    /// <summary>Operators schedule switchovers, rolling restarts and drills, instead of starting them immediately.</summary>
    public bool SchedulesWork { get; init; }

    /// <summary>openGauss has its default sync_config_strategy, with which its agents hold no elections.</summary>
    public bool CopiesSettings { get; init; }

    public bool IsPlaced => Zones.Count > 0 || StandbyServers > 0;

    public bool IsMySqlFamily => Engine is SimEngine.MySql or SimEngine.MariaDb;

    /// <summary>Decided here from the definition, not by the product.</summary>
    public bool IsProtected => MeetsConditions && !CopiesSettings;

    /// <summary>It lacks nothing but, at most, the elections.</summary>
    public bool MeetsConditions =>
        SourceOf.Count(source => source == 0) >= 2
        && HasAgents
        && Waiting == Waiting.Forever
        && RequiresNoLoss
        && !StartsWritable
        && !SkipsSync;

    public TimeSpan ApplyLag => TimeSpan.FromMilliseconds(IsBusy ? 400 : 0);

    public TimeSpan Tolerance => TimeSpan.FromSeconds(ToleranceSeconds);

    public string SiteOf(int number) => number > SourceOf.Count - StandbyServers ? "dr" : "main";

    /// <summary>Whether the commits of one server may wait for another. Decided here, not by the product.</summary>
    public bool MayAcknowledge(int replica, int primary) =>
        replica != primary
        && replica != ReportingServer
        && SiteOf(replica) == SiteOf(primary)
        && (Zones.Count == 0 || Zones[replica - 1] != Zones[primary - 1]);

    /// <summary>Whether it has the part that the fault hits.</summary>
    public bool Allows(FaultKind kind) =>
        kind switch
        {
            // Such a store fails only with the cluster, and its tables are not part of a server's backup.
            FaultKind.StopStore
            or FaultKind.StallStore
            or FaultKind.RestoreStore
            or FaultKind.LoseStore
            or FaultKind.RestoreServer when HostsStore => false,
            FaultKind.KillAgent or FaultKind.RestartAgent or FaultKind.HangAgent or FaultKind.AgentDiskFull =>
                HasAgents,
            FaultKind.Rebuild or FaultKind.RollingRestart => HasAgents,

            FaultKind.CopyAgentFile => HasAgents,

            // With these ports closed, a primary cannot tell the loss of its only manager from a partition.
            FaultKind.CloseAgentPorts => HasAgents && Managers > 1,
            FaultKind.RestartRouter or FaultKind.IsolateRouter => HasRouter,
            FaultKind.IsolateFromRouter or FaultKind.RouterLacksMember => HasRouter,
            FaultKind.StopStore => Managers > 1,
            FaultKind.DetachReplica or FaultKind.StopReplica => Engine != SimEngine.OpenGauss,

            // Only a protected cluster's agents keep what the managers have decided.
            FaultKind.LoseStore => IsProtected,

            // Elsewhere, an operator who forgets a replica gives up what only it has.
            FaultKind.ForgetServer => IsProtected,

            // A forced failover overrides the safeguards that the promise rests on.
            FaultKind.ForceFailover => !MeetsConditions,
            FaultKind.LoseZone => Zones.Count > 0,
            FaultKind.IsolateStandbySite or FaultKind.SwitchSite or FaultKind.LoseSite => StandbyServers > 0,
            FaultKind.Drill => IsPlaced || HostsStore,
            _ => true,
        };

    public override string ToString()
    {
        string[] parts =
        [
            $"{SourceOf.Count} {Engine} servers{(SourceOf.Any(source => source > 0) ? " with a chain" : "")}",
            Managers == 1 ? "1 manager" : $"{Managers} managers",
            HostsStore ? "the store on the cluster" : "",
            HasAgents ? "agents" : "no agents",
            IsSupervised ? "watchdogs and restarts" : "",
            HasRouter ? "HAProxy" : "",
            ReportingServer > 0 ? $"db{ReportingServer} only reports" : "",
            PriorityServer > 0 ? $"db{PriorityServer} has priority" : "",
            Zones.Count > 0 ? $"zones {string.Concat(Zones)}" : "",
            StandbyServers > 0 ? $"the last {StandbyServers} at a standby site" : "",
            HasDistantServer ? $"db{SourceOf.Count} is distant" : "",
            HasPreferredServer ? $"db{SourceOf.Count} is preferred" : "",
            IsBusy ? "replicas apply 0.4 s late" : "",
            $"commits wait {Waiting.ToString().ToLowerInvariant()}",
            RequiresNoLoss ? "DataLossPolicy require" : "DataLossPolicy prefer",
            StartsWritable ? "db1 starts writable" : "",
            SkipsSync ? "logs are not synced" : "",
            ClientsAskForWrites ? "clients use BEGIN READ WRITE" : "",
            $"tolerance {ToleranceSeconds} s",
            $"polling {PollSeconds} s",
            HasAgents ? $"heartbeat {HeartbeatSeconds} s" : "",
            $"receiver timeout {ReceiverTimeoutSeconds} s",
            RepeatsFailovers ? "" : "failovers need acknowledgment",
            ReopensPrimary ? "" : "no RecoverNonWriteableMaster",
            RebuildsAutomatically ? "" : "no automatic rebuilds",
        ];
        return $"{(IsProtected ? "Protected" : "Unprotected")}: {string.Join(", ", parts.Where(part => part.Length > 0))}";
    }
}
