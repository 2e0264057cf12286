using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Work;
using static Ham4Db.Functions.Api.LegacyRoute;

namespace Ham4Db.Functions.Api;

/// <summary>Calls about clusters.</summary>
internal sealed class ClusterCalls(
    CallTargets targets,
    LegacyBodies bodies,
    FleetReader reader,
    Tags tags,
    Ham4DbOptions options
) : ILegacyRoutes
{
    public IEnumerable<LegacyRoute> Routes =>
        [
            Read("clusters", NamesAsync),
            Read("clusters-info", InfosAsync),
            Read("cluster/{hint}", InstancesAsync),
            Read("cluster/alias/{hint}", InstancesAsync),
            Read("cluster/instance/{host}/{port}", InstancesAsync),
            Read("cluster-info/{hint}", InfoAsync),
            Read("cluster-info/alias/{hint}", InfoAsync),
            Read("masters", PrimariesAsync),
            Read("master/{hint}", PrimaryAsync),
            Read("topology/{hint}", TopologyAsync),
            Read("topology/{host}/{port}", TopologyAsync),
            Read("topology-tabulated/{hint}", TabulatedAsync),
            Read("topology-tabulated/{host}/{port}", TabulatedAsync),
            Read("topology-tags/{hint}", TaggedTopologyAsync),
            Read("topology-tags/{host}/{port}", TaggedTopologyAsync),
        ];

    public async Task<LegacyAnswer> NamesAsync(LegacyCall call) =>
        LegacyAnswer.Raw((await reader.ListAsync(call.Engine, call.Cancellation)).Select(c => c.Name).ToList());

    public async Task<LegacyAnswer> InfosAsync(LegacyCall call) =>
        await bodies.AllAsync<LegacyClusterInfo>(call, "clusters-info", view => [LegacyClusterInfo.Of(view, options)])
        ?? LegacyBodies.Versioned(
            LegacyAnswer.Raw(
                (await reader.ReadAllAsync(call.Engine, call.Cancellation))
                    .Select(view => LegacyClusterInfo.Of(view, options))
                    .ToList()
            )
        );

    public async Task<LegacyAnswer> InfoAsync(LegacyCall call) =>
        LegacyAnswer.Raw(LegacyClusterInfo.Of(await targets.ViewAsync(call), options));

    public async Task<LegacyAnswer> InstancesAsync(LegacyCall call)
    {
        var view = await targets.ViewAsync(call);
        return await bodies.OneAsync(view, call, InstanceMapper.Kind, InstanceMapper.MapAll)
            ?? LegacyBodies.Versioned(InstanceMapper.List(view.Instances));
    }

    public async Task<LegacyAnswer> PrimariesAsync(LegacyCall call) =>
        InstanceMapper.List(
            (await reader.ReadAllAsync(call.Engine, call.Cancellation)).Select(WritablePrimary).OfType<KnownInstance>()
        );

    public async Task<LegacyAnswer> PrimaryAsync(LegacyCall call)
    {
        var view = await targets.ViewAsync(call);
        return WritablePrimary(view) is { } primary
            ? LegacyAnswer.Raw(InstanceMapper.Map(primary))
            : throw OperationException.NotFound($"No masters found for {call["hint"]}");
    }

    public async Task<LegacyAnswer> TopologyAsync(LegacyCall call)
    {
        var view = await targets.ViewAsync(call);
        return await bodies.OneAsync(view, call, "topology", v => Drawn(v, tabulated: false))
            ?? LegacyBodies.Versioned(Drawn(view, tabulated: false));
    }

    public async Task<LegacyAnswer> TabulatedAsync(LegacyCall call) =>
        Drawn(await targets.ViewAsync(call), tabulated: true);

    public async Task<LegacyAnswer> TaggedTopologyAsync(LegacyCall call)
    {
        var view = await targets.ViewAsync(call);
        return Drawn(view, tabulated: false, await tags.OfClusterAsync(view, call.Cancellation));
    }

    private static LegacyAnswer Drawn(
        ClusterView view,
        bool tabulated,
        IReadOnlyDictionary<InstanceKey, List<InstanceTag>>? tags = null
    ) => LegacyAnswer.Ok($"Topology for cluster {view.Record.Name}", TopologyText.Render(view, tabulated, tags));

    private static KnownInstance? WritablePrimary(ClusterView view) =>
        view.Primary is { Member.Snapshot.IsReadOnly: false } primary ? primary : null;
}
