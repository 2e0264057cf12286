using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Plans a rebuild on fresh probes. Changes nothing.</summary>
public sealed class RebuildPlanning(
    FleetStore store,
    TopologyReader reader,
    EngineRegistry engines,
    RebuildAgents agents,
    DataOwnership ownership,
    ReplicationCredentialSource credentials,
    Ham4DbOptions options,
    TimeProvider time,
    Random random
)
{
    /// <summary>The plan, and the record that would carry it out.</summary>
    public async Task<(RebuildPlan Plan, RebuildRecord Record)> PlanAsync(
        string clusterId,
        RebuildRequest request,
        CancellationToken cancellationToken
    )
    {
        var key = request.Instance;
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        var server = (await engines.For(key).ProbeAsync(key, ProbeTimeouts.Patient, cancellationToken)).Snapshot;
        var topology = await reader.ProbeAsync(clusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
        var plan = new RebuildPlan(key)
        {
            Refusals =
            [
                .. WhyNotStart(topology, state, request, server),
                .. request.Mode == RebuildMode.Export
                    ? RebuildRules.WhyNotExport(topology, key)
                    : await WhyUnsafeAsync(topology, key, cancellationToken),
            ],
        };
        try
        {
            if (plan.Refusals.Count == 0)
            {
                plan = await CompleteAsync(topology, request, server, cancellationToken);
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            plan = plan with { Refusals = [exception.Message] };
        }
        var record = new RebuildRecord
        {
            Uid = random.NewId(),
            Request = request with { Donor = plan.Donor },
            Primary = topology.Primary?.Key ?? key,
            PromotionEpoch = state.Term?.Epoch ?? 0,
            StartedAt = time.GetUtcNow(),
            IsCascade = topology.Members.GetValueOrDefault(key)?.Snapshot.Condition is { IsCascade: true },
            DelaySeconds = (server ?? topology.Members.GetValueOrDefault(key)?.Snapshot)?.Replication?.DelaySeconds
                ?? 0,
            Phase = request.Mode switch
            {
                RebuildMode.Attach => RebuildPhase.Attach,
                RebuildMode.Export => RebuildPhase.Export,
                _ => RebuildPhase.Copy,
            },
        };
        return (plan, record);
    }

    /// <summary>The same for a rewind of a PostgreSQL member, which needs no donor and no space for a copy.</summary>
    public async Task<(RebuildPlan Plan, RebuildRecord Record)> PlanRewindAsync(
        ClusterTopology topology,
        InstanceKey key,
        CancellationToken cancellationToken
    )
    {
        var (plan, record) = await PlanAsync(topology.ClusterId, new(key, RebuildMode.Export), cancellationToken);
        var reasons = await WhyUnsafeAsync(topology, key, cancellationToken);
        return (
            plan with
            {
                Refusals = [.. plan.Refusals, .. reasons],
            },
            record with
            {
                Request = new(key, RebuildMode.Rebuild, IsConfirmed: true),
            }
        );
    }

    /// <summary>Why the server's data must stay. This is checked for the plan, and again right before the data is replaced.</summary>
    public async Task<List<string>> WhyUnsafeAsync(
        ClusterTopology topology,
        InstanceKey key,
        CancellationToken cancellationToken
    )
    {
        var reasons = RebuildRules.WhyNeeded(topology, key).ToList();
        if (ObserveOnly.Explain(options, topology) is { } observed)
        {
            reasons.Add(observed);
        }
        else if (OtherManagers.Of(topology) is { } manager)
        {
            reasons.Add($"{manager} manages this cluster.");
        }
        // The store may be on this cluster, and then returns only with a replica. The agents have the term instead.
        var isAwaited = RebuildRules.LacksAcknowledger(topology) && topology.Members.ContainsKey(key);
        if (store.DetachedSince is not null && !isAwaited)
        {
            reasons.Add("This manager cannot reach the shared store.");
        }
        var directory = await store.Directory.GetAsync(cancellationToken);
        if (
            directory.Find(key)?.ClusterId is { } own
            && own != topology.ClusterId
            && directory.Count(entry => entry.ClusterId == own) > 1
        )
        {
            reasons.Add($"{key} belongs to the cluster {own}.");
        }
        return reasons;
    }

    private static IEnumerable<string> WhyNotStart(
        ClusterTopology topology,
        ClusterState state,
        RebuildRequest request,
        InstanceSnapshot? server
    )
    {
        var key = request.Instance;
        var isMember = topology.Members.ContainsKey(key);
        if (state.IsRebuilding(key))
        {
            yield return $"A rebuild of {key} is running.";
        }
        if (isMember && request.Mode == RebuildMode.Add)
        {
            yield return $"{key} is a member already. Use 'ham4db rebuild'.";
        }
        if (!isMember && request.Mode is RebuildMode.Rebuild or RebuildMode.Export)
        {
            yield return $"{key} is not a member of this cluster. Use 'ham4db replica add'.";
        }
        if (!isMember && server is { Replicas.Count: > 0 })
        {
            yield return $"{key} has replicas of its own.";
        }
        if (topology.Primary?.Snapshot.GtidKind == GtidKind.None)
        {
            yield return "The cluster does not use GTIDs.";
        }
        if (request.Mode == RebuildMode.Attach && state.Demoted.Any(d => d.Key == key))
        {
            yield return $"{key} is a former primary. It rejoins automatically once it runs on a copy of the cluster's data.";
        }
        foreach (var reason in RebuildRules.WhyNotUnique(topology, key, server?.ServerNumber ?? 0))
        {
            yield return reason;
        }
    }

    private static IEnumerable<string> WhyNotCopy(InstanceKey key, Instance host, bool usesClone, long bytes)
    {
        if (key.Engine == DatabaseEngine.MySql && host.LoginProblem.Length > 0)
        {
            yield return $"The agent of {key} cannot log in: {Ham4Db.Agents.AgentFailures.Clean(host.LoginProblem)}";
            yield break;
        }
        if (host is { Data.HoldsData: true, Process.Alive: true, Role: not (Role.Standby or Role.CascadeStandby) })
        {
            yield return $"{key} holds data and may accept writes. {(key.Engine == DatabaseEngine.MySql ? "Set read_only" : "Stop it")} first.";
        }
        if (usesClone && !host.Answers)
        {
            yield return $"The clone plugin needs {key} to be running, and its agent to be able to log in.";
        }
        if (host.Disks is [var disk, ..] && disk.FreeBytes < bytes)
        {
            yield return $"The copy needs {bytes >> 20} MiB, and {key} has {disk.FreeBytes >> 20} MiB free.";
        }
    }

    private static bool UsesClone(InstanceSnapshot server) =>
        server is { Key.Engine: DatabaseEngine.MySql, Flavor: not ServerFlavor.MariaDb };

    private static string[] StepsOf(InstanceKey key, InstanceSnapshot donor, bool isMember)
    {
        string[] export = isMember ? [ExportStep(key)] : [];
        var tool =
            UsesClone(donor) ? "the clone plugin"
            : key.Engine == DatabaseEngine.MySql ? "mariadb-backup"
            : "pg_basebackup";
        return key.Engine == DatabaseEngine.OpenGauss
            ? [.. export, $"Overwrite the data of {key} with gs_ctl build.", AttachStep(key)]
            : [$"Copy {donor.Key} with {tool}, next to the data of {key}.", .. StepsAfterCopy(key, isMember)];
    }

    private static string[] StepsAfterCopy(InstanceKey key, bool isMember)
    {
        string[] export = isMember ? [ExportStep(key)] : [];
        return
        [
            .. export,
            $"Restart {key} on the copy.",
            AttachStep(key),
            isMember ? "Delete the old data if the export is complete." : "Keep any old data.",
        ];
    }

    private static string ExportStep(InstanceKey key) => $"Save the transactions that only {key} has.";

    private static string AttachStep(InstanceKey key) => $"Let {key} replicate from the primary and catch up.";

    private async Task<RebuildPlan> CompleteAsync(
        ClusterTopology topology,
        RebuildRequest request,
        InstanceSnapshot? server,
        CancellationToken cancellationToken
    )
    {
        var key = request.Instance;
        var primary = topology.Primary!.Snapshot;
        if (request.Mode == RebuildMode.Export)
        {
            return await agents.InspectAsync(key, cancellationToken) is null
                ? new(key) { Refusals = [NoAgent(key)], Commands = [ManualRebuild.SaveLogs(primary)] }
                : new(key) { Steps = [ExportStep(key)] };
        }
        var plan =
            request.FromBackup ? await PlanRestoreAsync(topology, key, server, cancellationToken)
            : request.Copies() ? await PlanCopyAsync(topology, request, server, cancellationToken)
            : new(key)
            {
                Steps = [AttachStep(key)],
                Refusals = server is null
                    ? [$"{key} does not respond."]
                    : [.. RebuildRules.WhyForeign(topology, server), .. RebuildRules.WhyNotAttach(server, primary)],
            };
        var lacksAccount =
            key.Engine == DatabaseEngine.MySql && await credentials.FindAsync(topology, cancellationToken) is null;
        return lacksAccount
            ? plan with
            {
                Refusals = [.. plan.Refusals, "Set MySQLReplicationUser and MySQLReplicationPassword first."],
            }
            : plan;
    }

    private static string NoAgent(InstanceKey key) =>
        $"{key} has no agent that supports rebuilds. See 'ham4db agents'.";

    private async Task<RebuildPlan> PlanRestoreAsync(
        ClusterTopology topology,
        InstanceKey key,
        InstanceSnapshot? server,
        CancellationToken cancellationToken
    )
    {
        // An older agent would ignore the request, and copy the primary.
        if (await agents.InspectAsync(key, cancellationToken) is not { Data.CanRestore: true } host)
        {
            return new(key)
            {
                Refusals =
                [
                    $"{key} has no agent that can restore a backup. Set Database:RestoreCommand for its agent.",
                ],
            };
        }
        if (await ownership.FindProblemAsync(key, cancellationToken) is { } problem)
        {
            return new(key) { Refusals = [problem] };
        }

        var primary = topology.Primary!.Snapshot;
        var bytes = await MeasureAsync(primary.Key, cancellationToken);
        return new(key)
        {
            NeedsConfirmation = host.Data.HoldsData,
            Steps =
            [
                $"Restore a backup with the agent's command, next to the data of {key}.",
                .. StepsAfterCopy(key, topology.Members.ContainsKey(key)),
            ],
            Refusals =
            [
                .. WhyNotCopy(key, host, usesClone: false, bytes),
                .. await CheckSettingsAsync(topology, key, host, cancellationToken),
                .. RebuildRules.WhyEventsWouldRun(server, primary),
            ],
        };
    }

    // A restore needs no agent on the primary, so the size may stay unknown.
    private async Task<long> MeasureAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            return (await agents.InspectAsync(key, cancellationToken))?.Data.Bytes ?? 0;
        }
        catch (InstanceUnreachableException)
        {
            return 0;
        }
    }

    private async Task<RebuildPlan> PlanCopyAsync(
        ClusterTopology topology,
        RebuildRequest request,
        InstanceSnapshot? server,
        CancellationToken cancellationToken
    )
    {
        var key = request.Instance;
        var donors = RebuildRules
            .Donors(topology, topology.Primary!, key)
            .Select(member => member.Snapshot)
            .Where(donor =>
                donor.Key == (request.Donor ?? donor.Key) && CopyCompatibility.Allows(donor, server ?? donor)
            )
            .ToList();
        if (donors.Count == 0)
        {
            return new(key)
            {
                Refusals =
                [
                    $"The donor must be the primary or a healthy direct replica, with the same major version as {key}. Before MySQL 8.0.37, the patch release must be the same too.",
                ],
            };
        }
        var isDemoted = topology.Members.GetValueOrDefault(key)?.IsDemoted == true;
        var manual = new RebuildPlan(key)
        {
            Donor = donors[0].Key,
            Commands = ManualRebuild.Commands(key, donors[0], topology.ClusterId, isDemoted),
        };
        if (await agents.InspectAsync(key, cancellationToken) is not { } host)
        {
            return manual with { Refusals = [NoAgent(key)] };
        }
        if (await ownership.FindProblemAsync(key, cancellationToken) is { } problem)
        {
            return new(key) { Refusals = [problem] };
        }
        var misfits = await CheckSettingsAsync(topology, key, host, cancellationToken);
        List<string> objections = [];
        foreach (var donor in donors)
        {
            try
            {
                var bytes = await MeasureDonorAsync(donor, cancellationToken);
                return new(key)
                {
                    Donor = donor.Key,
                    NeedsConfirmation = host.Data.HoldsData,
                    Steps =
                    [
                        .. StepsOf(key, donor, topology.Members.ContainsKey(key)),
                        .. await NameOwnDataAsync(key, host, donor.Key, cancellationToken),
                    ],
                    Refusals =
                    [
                        .. WhyNotCopy(key, host, UsesClone(donor), bytes),
                        .. misfits,
                        .. RebuildRules.WhyEventsWouldRun(server, donor),
                    ],
                };
            }
            catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
            {
                objections.Add(exception.Message);
            }
        }
        return manual with { Refusals = objections };
    }

    private async Task<IEnumerable<string>> NameOwnDataAsync(
        InstanceKey key,
        Instance host,
        InstanceKey donor,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var copied = host.Data.Contents.Count == 0 ? null : await agents.InspectAsync(donor, cancellationToken);
            var own = copied is null ? [] : host.Data.Contents.Except(copied.Data.Contents).ToList();
            var names = Ham4Db.Agents.AgentFailures.Clean(string.Join(", ", own));
            return own.Count == 0
                ? []
                : [$"Keep the old data, because the donor lacks these entries of {key}: {names}."];
        }
        catch (InstanceUnreachableException)
        {
            // The clone plugin needs no agent on the donor. The target's agent compares the two directories anyway.
            return [];
        }
    }

    // The server keeps its settings. Its agent reports them, because the manager's account arrives only with the copy.
    private async Task<IEnumerable<string>> CheckSettingsAsync(
        ClusterTopology topology,
        InstanceKey key,
        Instance host,
        CancellationToken cancellationToken
    )
    {
        if (engines.For(key).CleanShutdown is not { } agent)
        {
            return RebuildRules.WhyNotUnique(topology, key, host.ServerId);
        }
        var primary = topology.Primary!.Snapshot;
        var start = await agent.CheckStartAsync(key, primary.Key, cancellationToken);
        return RestartRules.CheckLimits(key, start, primary) is { } tooLow ? [tooLow] : [];
    }

    /// <summary>The size of a donor's data, or 0 if unknown. Throws if the donor cannot be copied.</summary>
    public async Task<long> MeasureDonorAsync(InstanceSnapshot donor, CancellationToken cancellationToken)
    {
        if (UsesClone(donor))
        {
            await using var session = await engines
                .For(donor.Key)
                .OpenUncheckedAsync(donor.Key, ProbeTimeouts.Patient, cancellationToken);
            if (await session.Binlog.WhyNotCloneAsync(cancellationToken) is { } reason)
            {
                throw new InstanceOperationException($"{reason}.");
            }
        }
        var needsAgent = donor.Flavor == ServerFlavor.MariaDb;
        try
        {
            var host = await agents.InspectAsync(donor.Key, cancellationToken);
            return host is null && needsAgent
                ? throw new InstanceOperationException(NoAgent(donor.Key))
                : host?.Data.Bytes ?? 0;
        }
        catch (InstanceUnreachableException) when (!needsAgent)
        {
            return 0;
        }
    }
}
