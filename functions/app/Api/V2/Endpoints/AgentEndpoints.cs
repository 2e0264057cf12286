using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Resources about agents, and what agents report.</summary>
internal sealed class AgentEndpoints(
    AgentRegistration registration,
    AgentDirectory directory,
    AgentWarnings warnings,
    WriteLeases leases,
    AgentMatching matching,
    AgentDetails details,
    FleetLookup lookup,
    FleetReader reader,
    Audit audit
) : IEndpointGroup
{
    private const string Example =
        """{"engine":"postgresql","address":"10.0.0.11","port":5432,"agentPort":15000,"tls":true,"nodeName":"db1","clusterName":"orders","agentVersion":"1.0.0","intervalSeconds":10,"selfFencingSeconds":0}""";

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/agents", ListAsync)
            .Named(
                "ListAgents",
                "Registered agents, as they last reported.",
                new() { Answer = typeof(IReadOnlyList<AgentView>), IsPaged = true }
            )
            .FilteredByCluster()
            .OfOwnClusters();
        group
            .MapPost("/agents", ReportAsync)
            .Named(
                "ReportAgent",
                "The heartbeat of an agent: it registers the agent and its instance.",
                new() { Answer = typeof(HeartbeatView), Body = typeof(AgentBody) }
            );
        group.MapGet("/agents/{agent}", GetAsync).Named("GetAgent", "An agent.");
        group
            .MapDelete("/agents/{agent}", ForgetAsync)
            .Named("ForgetAgent", "Forgets an agent; a running agent registers again.", new() { Status = 204 });
    }

    private async Task<JsonHttpResult<IReadOnlyList<AgentView>>> ListAsync(
        string? cluster,
        string? state,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var wanted = string.IsNullOrEmpty(state)
            ? (AgentState?)null
            : state.ToLowerInvariant() switch
            {
                "live" => AgentState.Live,
                "lost" => AgentState.Lost,
                _ => throw OperationException.Invalid($"'{state}' is not an agent state; use live or lost."),
            };
        var engine = EngineSegment.Of(context);
        var clusterId = string.IsNullOrEmpty(cluster)
            ? null
            : (await lookup.FindClusterAsync(cluster, engine, cancellationToken)).ClusterId;
        var seen = clusterId is null ? await V2Scope.SeenAsync(reader, context, cancellationToken) : null;
        var all = await details.AllAsync(cancellationToken);
        return Listing.Of<AgentView>(
            context,
            [
                .. all.Where(agent =>
                    (engine is null || agent.Engine == EngineSegment.Word(engine.Value))
                    && (wanted is null || agent.State == wanted)
                    && (clusterId is null || agent.ClusterId == clusterId)
                    && (seen is null || (agent.ClusterId is { } id && seen.Contains(id)))
                ),
            ]
        );
    }

    private async Task<JsonHttpResult<AgentView>> GetAsync(string agent, CancellationToken cancellationToken) =>
        TypedResults.Json(await details.FindAsync(agent, cancellationToken), V2Json.Options);

    private async Task<IResult> ReportAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var body = await V2Body.ReadOpenAsync<AgentBody>(context.Request, Example, cancellationToken);
        var report = new AgentReport
        {
            Engine = EngineOf(body.Engine),
            Address = Given("address", body.Address).Trim('[', ']'),
            Port = Given("port", body.Port),
            AgentPort = Given("agentPort", body.AgentPort),
            UsesTls = body.Tls ?? false,
            NodeName = body.NodeName ?? "",
            ClusterName = body.ClusterName ?? "",
            Version = body.AgentVersion ?? "",
            IntervalSeconds = Given("intervalSeconds", body.IntervalSeconds),
            SelfFencingSeconds = body.SelfFencingSeconds ?? 0,
            Managers = body.Managers ?? 0,
            IsSuspended = body.Lease?.IsSuspended ?? false,
            UnreachedWitnesses = string.Join(' ', body.Lease?.Unreached ?? []),
            CertificateExpiresAt = body.CertificateExpiresAt,
            IsDiskFull = body.IsDiskFull ?? false,
            IsWatchdogBroken = body.IsWatchdogBroken ?? false,
            Pause = AgentPauses.Parse(body.Pause),
        };
        HostAuthenticator.EnsureOwn(context, report);
        var answer = body.IdentityProblem is { Length: > 0 } problem
            ? Disown(report, problem)
            : await AcceptAsync(report, body.Lease, context, cancellationToken);
        var server =
            body.NeedsServer == true
                ? await matching.NameServerAsync(
                    directory.Find(report.Id)?.Instance ?? new(report.Engine, report.Address, report.Port.Value),
                    cancellationToken
                )
                : null;
        var silence = body.SilenceOf is { } primary ? leases.FindSilence(report, primary) : null;
        return TypedResults.Json(
            answer with
            {
                Server = server,
                SilentMilliseconds = silence?.TotalMilliseconds,
            },
            V2Json.Options
        );
    }

    private HeartbeatView Disown(AgentReport report, string problem)
    {
        registration.Refuse(report, problem);
        return new(report.Id, Warning: null, WriteLeases.NotPrimary, Server: null);
    }

    private async Task<HeartbeatView> AcceptAsync(
        AgentReport report,
        LeaseBody? lease,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var terms = lease is null ? null : await leases.DecideAsync(report, lease.Late ?? [], cancellationToken);
        report = report with { LeaseWitnesses = terms?.KeptOf(lease?.Witnesses ?? []) };
        var agent = await registration.RegisterAsync(report, context, cancellationToken);
        var unmatched = await registration.WarnIfUnmatchedAsync(agent, cancellationToken);
        return new(agent.Report.Id, warnings.SelfFencing(agent.Report) ?? unmatched, terms, Server: null);
    }

    private async Task<IResult> ForgetAsync(string agent, HttpContext context, CancellationToken cancellationToken)
    {
        var found = await details.FindAsync(agent, cancellationToken);
        await directory.ForgetAsync(found.Id, cancellationToken);
        await audit.WriteAsync(
            "forget-agent",
            found.ClusterId ?? "",
            found.Instance,
            context.Caller(),
            $"The agent at {found.Id} was forgotten."
        );
        return TypedResults.NoContent();
    }

    private static DatabaseEngine EngineOf(string? word)
    {
        foreach (var engine in Enum.GetValues<DatabaseEngine>())
        {
            if (EngineSegment.Word(engine) == word)
            {
                return engine;
            }
        }
        throw OperationException.Invalid(
            $"'engine' is {(word is null ? "missing" : $"'{word}'")}; allowed: {string.Join(", ", Enum.GetValues<DatabaseEngine>().Select(EngineSegment.Word))}."
        );
    }

    private static string Given(string name, string? value) => value ?? throw Missing(name);

    private static T Given<T>(string name, T? value)
        where T : struct => value ?? throw Missing(name);

    private static OperationException Missing(string name) =>
        OperationException.Invalid($"'{name}' is missing; a heartbeat looks like {Example}");
}
