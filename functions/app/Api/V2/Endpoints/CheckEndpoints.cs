using Ham4Db.Core.Health;
using Ham4Db.Core.Sites;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Checks on fresh probes whether a failover would work. It changes nothing.</summary>
internal sealed class CheckEndpoints(
    FleetReader reader,
    FleetLookup lookup,
    FleetStore store,
    TopologyReader topologies,
    AccessChecks access,
    SettingChecks settings,
    AgentChecks agents,
    OwnParts parts,
    SharedKeys sharedKeys,
    ManagerHeartbeats managers,
    SetupInspection inspection,
    RouterReach reach,
    KeyWriteCheck keys,
    ReplicationCredentialSource credentials,
    AllowList allowed,
    Ham4DbOptions options
) : IEndpointGroup
{
    public void Map(RouteGroupBuilder group) =>
        group
            .MapGet("/clusters/{id}/check", CheckAsync)
            .Named("CheckCluster", "Whether a failover would work now, and what it would lose.");

    public async Task<JsonHttpResult<CheckView>> CheckAsync(
        string id,
        string? login,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var record = await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken);
        var view = await reader.ReadAsync(record, cancellationToken);
        var topology = await topologies.ProbeAsync(
            record.ClusterId,
            ProbeTimeouts.Patient,
            dead: null,
            cancellationToken
        );
        var global = await store.GlobalSwitch.GetAsync(cancellationToken);
        var hold = view.IsStale
            ? new FailoverHold("No manager has probed the cluster recently. See the service's log.", "")
            : StoredHealth.HoldOf(view, global);
        var gate = Policies.ForGate(options, topology, isWithoutStore: store.DetachedSince is not null);

        var unroutable = await RouterFindings.FindUnroutableAsync(store, options, topology, cancellationToken);
        var policy = Policies.ForRecovery(options, topology) with { Unroutable = unroutable };
        List<CheckLine> lines =
        [
            .. FailoverReadiness.Check(topology, policy, gate, hold),
            .. DisallowedStandbys.Check(topology, allowed, options),
            .. HookCatalog.Check(options),
            .. view.Record.FailedChecks.Where(line => line.Topic is CheckTopic.Disk or CheckTopic.Load),
        ];
        var members = await Task.WhenAll(
            topology.Members.Values.Select(member => CheckMemberAsync(member, cancellationToken))
        );
        lines.AddRange(members.OfType<CheckLine>());
        lines.AddRange(await agents.CheckAsync(topology, view.Record.Alias, cancellationToken));
        lines.AddRange(parts.Check(topology));
        lines.AddRange(KeyRotation.FindUnfinished(options));
        lines.AddRange(sharedKeys.Compare(managers.Living.Where(manager => manager.Name != managers.Name)));
        lines.AddRange(await RouterFindings.ReadAsync(store, options, topology, cancellationToken));
        lines.AddRange(view.Record.FailedChecks.Where(VirtualIpWatch.IsFinding));
        lines.AddRange(await RouterFindings.ReadWarningsAsync(store, options, record.ClusterId, cancellationToken));
        lines.AddRange(await reach.CheckAsync(topology, cancellationToken));
        if (!ObserveOnly.Applies(options, topology))
        {
            lines.AddRange(await keys.RunAsync(record.ClusterId, cancellationToken));
        }

        if (!string.Equals(login, "false", StringComparison.OrdinalIgnoreCase))
        {
            lines.AddRange(await CheckLoginsAsync(topology, cancellationToken));
        }

        var setups = await inspection.InspectAsync(topology, cancellationToken);
        lines.AddRange(await settings.CheckAsync(topology, setups, cancellationToken));
        lines.AddRange(StandbyStarts.Check(topology, setups));
        var conditions = StoredProtection.OfConditions(view, global, topology, setups);
        var protection = StoredProtection.WithElections(view, conditions);
        if (store.DetachedSince is null)
        {
            lines.AddRange(
                LastDrill.Check(
                    await store.ListJobsAsync(record.ClusterId, cancellationToken),
                    record.Alias.Length > 0 ? record.Alias : record.ClusterId,
                    protection.IsProtected && DrillSteps.AreSupported(topology)
                )
            );
        }

        return TypedResults.Json(
            new CheckView(record.ClusterId, view.Record.Alias, lines.Max(line => line.Status), lines, protection),
            V2Json.Options
        );
    }

    // Whether a failover can do without an unreachable member is for the quorum and the plan to say.
    private async Task<CheckLine?> CheckMemberAsync(ClusterMember member, CancellationToken cancellationToken) =>
        member.IsLastCheckValid
            ? await access.CheckPrivilegesAsync(member.Key, cancellationToken)
            : new(
                CheckTopic.Connection,
                CheckStatus.Warn,
                $"{member.Key} accepts no new connections: {member.LastCheckError}.",
                "",
                member.Key
            );

    private async Task<IReadOnlyList<CheckLine>> CheckLoginsAsync(
        ClusterTopology topology,
        CancellationToken cancellationToken
    )
    {
        if (topology.Primary is not { IsLastCheckValid: true } primary || topology.ReplicasOf(primary.Key).Count == 0)
        {
            return [];
        }

        var candidates = topology
            .DescendantsOf(primary.Key)
            .Where(member =>
                member
                    is {
                        IsLastCheckValid: true,
                        PromotionRule: not PromotionRule.MustNot,
                        Snapshot: { LogBin: true, IsBinlogServer: false }
                    }
            )
            .Select(member => member.Key);
        return await access.CheckLoginsAsync(
            primary.Key,
            candidates,
            await credentials.FindAsync(topology, cancellationToken),
            cancellationToken
        );
    }
}
