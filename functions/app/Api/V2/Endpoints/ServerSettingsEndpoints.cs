using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Shows and changes the settings that every server of a cluster shares.</summary>
internal sealed class ServerSettingsEndpoints(
    SettingsPlanner planner,
    SettingsRequests requests,
    HostChoices choices,
    WorkRunner<SettingsChange> runner,
    FleetStore store
) : IEndpointGroup
{
    private const string Route = "/setups/{name}/settings";
    private const string Example = """{"set":{"max_connections":"500"}}""";

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet(Route, ListAsync)
            .Named("ListServerSettings", "The settings that were chosen for a cluster's servers.");
        group
            .MapPost(Route, ChangeAsync)
            .Named(
                "ChangeServerSettings",
                "Changes settings on every server of a cluster, and restarts them if needed. dryRun only plans.",
                new() { Body = typeof(ServerSettingsBody), Query = [DryRun.Query] }
            );
        group
            .MapGet(Route + "/change", GetChangeAsync)
            .Named("GetSettingsChange", "The running or latest change of those settings.");
    }

    private static JsonHttpResult<SettingsChangeView> Show(SettingsChange change) =>
        TypedResults.Json(SettingsChangeView.Of(change), V2Json.Options);

    private async Task<JsonHttpResult<ServerSettingsView>> ListAsync(string name, CancellationToken cancellationToken)
    {
        var (topology, hosts) = await planner.FindAsync(name, cancellationToken);
        var running = hosts.FindAll(host => topology.Members[host.Key].IsLastCheckValid);
        if (running.Count == 0)
        {
            throw SetupAttempt.NotYet($"No server of {name} responds.");
        }

        var answers = await choices.PreviewAsync(running, wanted: null, cancellationToken);
        var latest = HostChoices.LatestOf(answers.Values);
        var settings = latest
            .Values.OrderBy(setting => setting.Key, StringComparer.Ordinal)
            .Select(setting => new ServerSettingView(setting.Key, setting.Value, [.. AwaitingRestart(setting.Key)]));
        var outdated = answers.Keys.Where(host => !HostChoices.AreSame(HostChoices.Of(answers[host]), latest));
        return TypedResults.Json(
            new ServerSettingsView([.. settings], latest.AccessRules, [.. outdated]),
            V2Json.Options
        );

        IEnumerable<string> AwaitingRestart(string setting) =>
            answers.Keys.Where(host => answers[host].Previews.Any(now => now.Name == setting && now.NeedsRestart));
    }

    private async Task<JsonHttpResult<SettingsChangeView>> GetChangeAsync(
        string name,
        CancellationToken cancellationToken
    ) =>
        Show(
            await store.SettingsChanges.FindAsync(name, cancellationToken)
                ?? throw OperationException.NotFound("The settings of this cluster have not been changed.")
        );

    private async Task<JsonHttpResult<SettingsChangeView>> ChangeAsync(
        string name,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadAsync<ServerSettingsBody>(context.Request, Example, none: null, cancellationToken);
        var edit = SettingsEdit.Of(
            body.Set ?? new Dictionary<string, string?>(),
            body.Unset ?? [],
            body.AddRules ?? [],
            body.RemoveRules ?? []
        );
        var isDryRun = DryRun.IsAsked(context.Request);
        var caller = context.Caller();
        var latest = await store.SettingsChanges.FindAsync(name, cancellationToken);
        if (latest is { State: SetupState.Running })
        {
            await runner.ResumeOrphansAsync(caller.Client, cancellationToken);
            return HostChoices.AreSame(edit.ApplyTo(latest.Former), latest.Wanted)
                ? Show(latest)
                : throw SetupAttempt.NotYet(
                    $"Another change of {name} is running: {latest.Steps[latest.Completed].Description}"
                );
        }

        var plan = await planner.PlanAsync(name, edit, caller.Actor, cancellationToken);
        return Show(isDryRun ? plan : await requests.StartAsync(plan, latest, edit.Names, caller, cancellationToken));
    }
}
