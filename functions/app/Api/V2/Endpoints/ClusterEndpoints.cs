using System.Text.Json;
using Ham4Db.Core.Analysis;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about clusters and instances.</summary>
internal sealed class ClusterEndpoints(
    FleetModel model,
    FleetReader reader,
    FleetLookup lookup,
    FleetStore store,
    SwitchoverPreflight preflight,
    Ham4DbOptions options
) : IEndpointGroup
{
    private const string Choose = "auto";

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/clusters", ListAsync)
            .Named(
                "ListClusters",
                "All clusters.",
                new()
                {
                    Answer = typeof(IReadOnlyList<ClusterSummary>),
                    IsPaged = true,
                    IsVersioned = true,
                }
            )
            .OfOwnClusters();
        group
            .MapGet("/clusters/{id}", GetAsync)
            .Named(
                "GetCluster",
                "A cluster: instances, findings, decisions.",
                new() { Answer = typeof(ClusterDetail), IsVersioned = true }
            );
        group
            .MapGet("/clusters/{id}/topology", TopologyAsync)
            .Named("GetTopology", "A cluster as a tree.", new() { Answer = typeof(TopologyView), IsVersioned = true });
        group
            .MapGet("/clusters/{id}/plan", PlanAsync)
            .Named("PlanRecovery", "What a recovery would do: if an instance were dead, or a switchover.");
        group
            .MapGet("/analysis", AnalysisAsync)
            .Named(
                "ListFindings",
                "The findings of all clusters.",
                new()
                {
                    Answer = typeof(IReadOnlyList<FindingView>),
                    IsPaged = true,
                    IsVersioned = true,
                }
            )
            .FilteredByCluster()
            .OfOwnClusters();
        group
            .MapGet("/instances", InstancesAsync)
            .Named(
                "ListInstances",
                "All instances.",
                new()
                {
                    Answer = typeof(IReadOnlyList<InstanceView>),
                    IsPaged = true,
                    IsVersioned = true,
                }
            )
            .FilteredByCluster()
            .OfOwnClusters();
        group
            .MapGet("/instances/{instance}", InstanceAsync)
            .Named("GetInstance", "An instance.", new() { Answer = typeof(InstanceView) });
    }

    public async Task<IResult> ListAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var moment = await model.ReadAsync(cancellationToken);
        var global = moment?.Image.Switch ?? await store.GlobalSwitch.GetAsync(cancellationToken);
        return (IResult?)
            All<ClusterSummary>(moment, context, $"v2-clusters-{global.AreRecoveriesDisabled}", view =>
                [ClusterSummary.Of(view, global)]
            )
            ?? Versioned(
                Listing
                    .Of<ClusterSummary>(
                        context,
                        [
                            .. (
                                await V2Scope.ViewsAsync(reader, lookup, cluster: null, context, cancellationToken)
                            ).Select(view => ClusterSummary.Of(view, global)),
                        ]
                    )
                    .Value
            );
    }

    public async Task<IResult> GetAsync(string id, HttpContext context, CancellationToken cancellationToken)
    {
        var view = await FindAsync(id, context, cancellationToken);
        if (await model.ReadAsync(cancellationToken) is { } moment && moment.Find(view.Record.ClusterId) is { } cluster)
        {
            var global = moment.Image.Switch;
            return Answer(
                cluster.Body($"v2-cluster-{global.AreRecoveriesDisabled}", v => Json(ClusterDetail.Of(v, global))),
                moment.VersionOf(cluster)
            );
        }

        return Versioned(ClusterDetail.Of(view, await store.GlobalSwitch.GetAsync(cancellationToken)));
    }

    public async Task<IResult> InstancesAsync(
        string? cluster,
        string? role,
        string? problem,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        if (
            await AllAsync<InstanceView>(
                context,
                "v2-instances",
                view => [.. view.Instances.Select(InstanceView.Of)],
                cancellationToken
            ) is
            { } all
        )
        {
            return all;
        }
        InstanceRole? wanted =
            string.IsNullOrEmpty(role) ? null
            : Enum.TryParse<InstanceRole>(role, ignoreCase: true, out var parsed)
            && !char.IsAsciiDigit(role[0])
            && role[0] != '-'
                ? parsed
            : throw OperationException.Invalid(
                $"'{role}' is not a valid role; use one of {string.Join(", ", Enum.GetNames<InstanceRole>().Select(JsonNamingPolicy.CamelCase.ConvertName))}."
            );
        var views = await V2Scope.ViewsAsync(reader, lookup, cluster, context, cancellationToken);
        var instances = views
            .SelectMany(view => view.Instances)
            .Where(i => Matches(problem, i))
            .Select(InstanceView.Of)
            .Where(i => wanted is null || i.Role == wanted);
        return Versioned(Listing.Of<InstanceView>(context, [.. instances]).Value);
    }

    public async Task<IResult> InstanceAsync(
        string instance,
        HttpContext context,
        CancellationToken cancellationToken
    ) =>
        TypedResults.Json(
            InstanceView.Of(await V2Scope.InstanceAsync(lookup, instance, context, cancellationToken)),
            V2Json.Options
        );

    public async Task<IResult> AnalysisAsync(
        string? cluster,
        string? code,
        string? all,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        if (
            await AllAsync<FindingView>(
                context,
                "v2-analysis",
                view => [.. FindingView.Of(view).Where(IsWrong)],
                cancellationToken
            ) is
            { } whole
        )
        {
            return whole;
        }
        var views = await V2Scope.ViewsAsync(reader, lookup, cluster, context, cancellationToken);
        var shows = string.Equals(all, "true", StringComparison.OrdinalIgnoreCase);
        var findings = views.SelectMany(FindingView.Of).Where(f => shows || IsWrong(f));
        if (!string.IsNullOrEmpty(code))
        {
            findings = findings.Where(f =>
                string.Equals(f.Finding.Code.ToString(), code, StringComparison.OrdinalIgnoreCase)
            );
        }
        return Versioned(Listing.Of<FindingView>(context, [.. findings]).Value);
    }

    public async Task<IResult> TopologyAsync(
        string id,
        string? format,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var view = await FindAsync(id, context, cancellationToken);
        if (
            format is null or "" or "json"
            && await model.ReadAsync(cancellationToken) is { } moment
            && moment.Find(view.Record.ClusterId) is { } cluster
        )
        {
            return Answer(cluster.Body("v2-topology", v => Json(TopologyView.Of(v))), moment.VersionOf(cluster));
        }
        return format switch
        {
            null or "" or "json" => Versioned(TopologyView.Of(view)),
            "text" => TypedResults.Text(TopologyText.Render(view, tabulated: false) + "\n"),
            _ => throw OperationException.Invalid($"'{format}' is not a valid format; use json or text."),
        };
    }

    public async Task<JsonHttpResult<RecoveryPlanView>> PlanAsync(
        string id,
        string? failed,
        string? takeover,
        string? budgetMilliseconds,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        if (string.IsNullOrEmpty(failed) == string.IsNullOrEmpty(takeover))
        {
            throw OperationException.Invalid(
                "Give one of: failed=host:port (what if that primary were dead), takeover=host:port or takeover=auto (what a switchover would do)."
            );
        }
        var view = await FindAsync(id, context, cancellationToken);
        if (failed is { Length: > 0 })
        {
            return TypedResults.Json(
                RecoveryPlanView.Of(RecoveryPreview.Fails(view, Parse(failed, view))),
                V2Json.Options
            );
        }

        InstanceKey? designated = takeover == Choose ? null : Parse(takeover!, view);
        RecoveryPreview.EnsureMember(view, designated);
        var budget = SwitchoverBudget.Parse(budgetMilliseconds);
        var plan = await preflight.PlanAsync(
            view.Topology,
            new(designated, MayChoose: true, budget),
            cancellationToken
        );
        return TypedResults.Json(RecoveryPlanView.Of(plan), V2Json.Options);
    }

    private static bool IsWrong(FindingView view) =>
        view.Finding is { Code: not AnalysisCode.NoProblem } or { Warnings.Count: > 0 };

    private static byte[] Json<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, V2Json.Options);

    private static BodyAnswer Answer(byte[] body, string tag) => new(body, "application/json; charset=utf-8", tag);

    // Where no position of the store stands for an answer, as on Azure Tables, what it says is its version.
    private static BodyAnswer Versioned<T>(T value)
    {
        var body = Json(value);
        return Answer(body, VersionTag.OfBody(body));
    }

    // What most ask for, all of it as it is, is made once for all who ask and may see all.
    private async Task<IResult?> AllAsync<T>(
        HttpContext context,
        string kind,
        Func<ClusterView, IReadOnlyList<T>> part,
        CancellationToken cancellationToken
    ) => context.Request.Query.Count > 0 ? null : All(await model.ReadAsync(cancellationToken), context, kind, part);

    private static BodyAnswer? All<T>(
        FleetReadModel? moment,
        HttpContext context,
        string kind,
        Func<ClusterView, IReadOnlyList<T>> part
    )
    {
        if (context.Request.Query.Count > 0 || !context.CanViewAll() || moment is null)
        {
            return null;
        }
        var (engine, count) = (EngineSegment.Of(context), 0);
        var body = moment.Body(kind, engine, clusters =>
            JsonBodies.Join(
                "["u8,
                [.. clusters.Select(c => c.Body(kind, v => JsonBodies.Elements(part(v), V2Json.Options)))],
                "]"u8
            )
        );
        foreach (var cluster in moment.Clusters(engine))
        {
            count += typeof(T) == typeof(ClusterSummary) ? 1 : cluster.View.Topology.Members.Count;
        }
        if (kind != "v2-analysis")
        {
            context.Response.Headers[Listing.Total] = count.ToString(System.Globalization.CultureInfo.InvariantCulture);
        }
        return Answer(body, moment.Version);
    }

    // A problem by its name; true for any.
    private static bool Matches(string? problem, KnownInstance instance) =>
        string.IsNullOrEmpty(problem)
        || (
            problem == "true"
                ? instance.Problems.Count > 0
                : instance.Problems.Contains(problem, StringComparer.OrdinalIgnoreCase)
        );

    private async Task<ClusterView> FindAsync(string id, HttpContext context, CancellationToken cancellationToken) =>
        await reader.ReadAsync(
            await lookup.FindClusterAsync(id, EngineSegment.Of(context), cancellationToken),
            cancellationToken
        );

    private InstanceKey Parse(string text, ClusterView view)
    {
        var engine = view.Topology.Members.Keys.Select(key => key.Engine).FirstOrDefault();
        return InstanceKey.TryParse(text, engine, options.DefaultInstancePort, out var key)
            ? key
            : throw OperationException.Invalid($"'{text}' is not an address; use host:port.");
    }
}
