using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Microsoft.AspNetCore.Http;
using static Ham4Db.Functions.Api.LegacyRoute;

namespace Ham4Db.Functions.Api;

/// <summary>
/// Calls by which load balancers, scripts and orchestrator's client find the leader. Here every manager answers and acts, so that nobody has to; but whoever wants one gets one.
/// Where a manager has its store for itself there is nobody to lead, and it says what orchestrator says without Raft.
/// </summary>
internal sealed class ManagerCalls(ManagerHeartbeats managers, Leadership lead, FleetStore store) : ILegacyRoutes
{
    public IEnumerable<LegacyRoute> Routes =>
        [
            Read("leader-check/{errorStatusCode?}", LeaderCheckAsync),
            Read("routed-leader-check/{errorStatusCode?}", RoutedLeaderCheckAsync),
            Read("raft-peers", PeersAsync),
            Read("raft-state", StateAsync),
            Read("raft-leader", LeaderAsync),
            Read("raft-health", HealthAsync),
            Read("raft-status", StatusAsync),
            Read("raft-snapshot", SnapshotAsync),
            Read("raft-follower-health-report/{token}/{bind}/{advertise}", HealthAsync),
            Read("raft-add-peer/{address}", ChangePeersAsync),
            Read("raft-remove-peer/{address}", ChangePeersAsync),
            Change("raft-yield/{node}", YieldAsync),
            Change("raft-yield-hint/{hint}", YieldAsync),
            Change("grab-election", GrabAsync),
            Change("reelect", ElectAsync),
        ];

    public Task<LegacyAnswer> LeaderCheckAsync(LegacyCall call)
    {
        if (lead.IsOurs)
        {
            return StatusCalls.OkAsync(call);
        }
        var status =
            int.TryParse(call["errorStatusCode"], out var wanted) && wanted is >= 200 and <= 599
                ? wanted
                : StatusCodes.Status404NotFound;
        return Task.FromResult(new LegacyAnswer(status, "Not leader"));
    }

    /// <summary>Whoever is asked, there is a leader to route to.</summary>
    public Task<LegacyAnswer> RoutedLeaderCheckAsync(LegacyCall call) =>
        managers.IsInTouch ? StatusCalls.OkAsync(call) : LeaderCheckAsync(call);

    public Task<LegacyAnswer> PeersAsync(LegacyCall call) =>
        AmongSeveral(call, () => managers.Living.Select(LegacyHealth.HostOf).ToList());

    public Task<LegacyAnswer> StateAsync(LegacyCall call) => AmongSeveral(call, () => State);

    public Task<LegacyAnswer> LeaderAsync(LegacyCall call) =>
        AmongSeveral(call, () => LegacyHealth.HostOf(lead.Holder));

    public Task<LegacyAnswer> HealthAsync(LegacyCall call) =>
        managers.IsShared && !IsHealthy
            ? Task.FromResult(LegacyAnswer.Error("unhealthy: the store that the managers share does not answer"))
            : AmongSeveral(call, () => "healthy");

    public Task<LegacyAnswer> StatusAsync(LegacyCall call) => AmongSeveral(call, () => new
            {
                RaftBind = LegacyHealth.HostOf(Self),
                RaftAdvertise = LegacyHealth.HostOf(Self),
                State,
                Healthy = IsHealthy,
                IsPartOfQuorum = IsHealthy,
                Leader = LegacyHealth.HostOf(lead.Holder),
                LeaderURI = lead.Holder?.Address ?? "",
                Peers = managers.Living.Select(LegacyHealth.HostOf).ToList(),
            });

    public Task<LegacyAnswer> SnapshotAsync(LegacyCall call) =>
        AmongSeveral(call, () => "No snapshot is needed: state is in the shared store, not in a raft log");

    public Task<LegacyAnswer> ChangePeersAsync(LegacyCall call) =>
        managers.IsShared
            ? Task.FromResult(
                LegacyAnswer.Error(
                    $"{Name(call)}: to add a manager, start it with the same Storage; to remove one, stop it"
                )
            )
            : NotSeveral(call);

    /// <summary>The manager whose host a text is part of leads from now on.</summary>
    public async Task<LegacyAnswer> YieldAsync(LegacyCall call)
    {
        if (!managers.IsShared)
        {
            return await NotSeveral(call);
        }
        var hint = call["node"] + call["hint"];
        var living = managers.Living;
        var next = living.FirstOrDefault(manager => LegacyHealth.HostOf(manager) == hint)
            ?? living.FirstOrDefault(manager =>
                $"{LegacyHealth.HostOf(manager)} {manager.Name}".Contains(hint, StringComparison.OrdinalIgnoreCase)
            );
        return next is null
            ? LegacyAnswer.Error(
                $"{Name(call)}: no running manager is named '{hint}'; running: {string.Join(", ", living.Select(LegacyHealth.HostOf))}"
            )
            : await HandToAsync(next, hint, call);
    }

    public async Task<LegacyAnswer> GrabAsync(LegacyCall call) =>
        Self is not { } self
            ? LegacyAnswer.Ok("This manager is the only one and leads already")
            : await HandToAsync(self, details: null, call);

    public async Task<LegacyAnswer> ElectAsync(LegacyCall call) =>
        managers.Living.FirstOrDefault(manager => manager != lead.Holder) is not { } next
            ? LegacyAnswer.Ok("There is no other manager; this one leads")
            : await HandToAsync(next, details: null, call);

    private ManagerRecord? Self => managers.Living.FirstOrDefault(manager => manager.Name == managers.Name);

    private bool IsHealthy => managers.IsInTouch && store.DetachedSince is null;

    private string State => lead.IsOurs ? "Leader" : "Follower";

    private async Task<LegacyAnswer> HandToAsync(ManagerRecord next, string? details, LegacyCall call) =>
        await lead.HandToAsync(next, call.Cancellation)
            ? LegacyAnswer.Ok($"{next.Name} at {LegacyHealth.HostOf(next)} leads now", details)
            : LegacyAnswer.Error("The leader has just changed; check /api/raft-leader and try again");

    private Task<LegacyAnswer> AmongSeveral(LegacyCall call, Func<object> answer) =>
        managers.IsShared ? Task.FromResult(LegacyAnswer.Raw(answer())) : NotSeveral(call);

    private static Task<LegacyAnswer> NotSeveral(LegacyCall call) =>
        Task.FromResult(LegacyAnswer.Error($"{Name(call)}: not running with raft setup"));

    private static string Name(LegacyCall call) =>
        call.Http.GetEndpoint()!.Metadata.GetMetadata<LegacyRoute>()!.Path.Split('/')[0];
}
