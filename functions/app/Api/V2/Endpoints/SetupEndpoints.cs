using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Creates and protects clusters, changes their hosts, and rotates their passwords.</summary>
internal sealed class SetupEndpoints(
    Enrollment enrollment,
    SetupPlanner planner,
    SetupRequests requests,
    WorkRunner<ManagedCluster> runner,
    OwnedDatabases databases,
    Audit audit,
    Ham4DbOptions options,
    TimeProvider time
) : IEndpointGroup
{
    private const string Route = "/setups/{name}";
    private const string Example = """{"action":"create","hosts":["db1","db2","db3"]}""";
    private const int MostHosts = 30;

    public void Map(RouteGroupBuilder group)
    {
        group.MapGet(Route, GetAsync).Named("GetSetup", "The running or latest change of a cluster's setup.");
        group
            .MapPost(Route, StartAsync)
            .Named(
                "StartSetup",
                "Changes a cluster's setup, or returns the same change if it is running. dryRun only plans.",
                new() { Body = typeof(SetupBody), Query = [DryRun.Query] }
            );
        group
            .MapPost(Route + "/databases", AddDatabaseAsync)
            .Named(
                "AddDatabase",
                "Creates a database and its owner, and returns the owner's password.",
                new() { Body = typeof(DatabaseBody) }
            );
    }

    private static JsonHttpResult<SetupView> Show(SetupView view) => TypedResults.Json(view, V2Json.Options);

    private async Task<JsonHttpResult<SetupView>> GetAsync(string name, CancellationToken cancellationToken)
    {
        var settings = enrollment.IsEnabled ? await enrollment.ReadAsync(cancellationToken) : StoredSettings.None;
        return Show(
            SetupView.Of(
                name,
                settings.FindCluster(name)?.Run
                    ?? throw OperationException.NotFound("No setup of this name has been started.")
            )
        );
    }

    private async Task<JsonHttpResult<SetupView>> StartAsync(
        string name,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadAsync<SetupBody>(context.Request, Example, none: null, cancellationToken);
        List<string> hosts = [.. (body.Hosts ?? []).Select(host => options.Stored.NameOf(host))];
        if (
            body.Action is not { } action
            || !Enum.IsDefined(action)
            || (body.WhenTooFew is { } policy && !Enum.IsDefined(policy))
        )
        {
            throw OperationException.Invalid(
                "action must be create, protect, add, remove or rotate, and whenTooFew block or degrade."
            );
        }

        if (hosts.Count > MostHosts || hosts.Distinct().Count() < hosts.Count)
        {
            throw OperationException.Invalid($"Name each host once, and at most {MostHosts}.");
        }

        if (body.FromBackup == true && action != SetupAction.Add)
        {
            throw OperationException.Invalid("fromBackup applies only to the action add.");
        }

        if (body.Attach == true && (action != SetupAction.Add || body.FromBackup == true))
        {
            throw OperationException.Invalid("attach applies only to the action add, and not with fromBackup.");
        }

        if (body.NoSwitchover == true && action != SetupAction.Protect)
        {
            throw OperationException.Invalid("noSwitchover applies only to the action protect.");
        }

        if (options.Pauses.Find(options.Stored.ServersOf(name)) is not null)
        {
            throw OperationException.Refused(ObserveOnly.Paused);
        }

        var caller = context.Caller();
        if (
            (await enrollment.ReadSharedAsync(cancellationToken)).FindCluster(name)?.Run is
            { State: SetupState.Running } running
        )
        {
            await runner.ResumeOrphansAsync(caller.Client, cancellationToken);
            return running.Action == action && running.Named.SequenceEqual(hosts)
                ? Show(SetupView.Of(name, running))
                : throw new OperationException(
                    OperationError.Conflict,
                    $"Another change of {name} is running: {running.Steps[running.Completed].Description}"
                );
        }

        var plan = await planner.PlanAsync(
            name,
            action,
            hosts,
            body.WhenTooFew,
            body.Confirm == true,
            body.Attach == true,
            cancellationToken
        );
        if (body.FromBackup == true)
        {
            plan.RestoreInsteadOfCopying();
        }

        if (body.NoSwitchover == true)
        {
            plan.EndBeforeRestart();
        }

        if (DryRun.IsAsked(context.Request))
        {
            if (plan.Notes.Contains(SetupPlan.PrimaryChanges))
            {
                plan.Notes.Add("To add a router first, use --no-switchover.");
            }

            var view = SetupView.Of(name, plan.ToRun("", caller.Actor, time.GetUtcNow()));
            return Show(
                plan.Refusals.Count == 0 ? view : view with { Steps = [], Notes = [], Refusals = plan.Refusals }
            );
        }

        return plan.Refusals.Count == 0
            ? Show(SetupView.Of(name, await requests.StartAsync(plan, caller, cancellationToken)))
            : throw OperationException.Refused(string.Join('\n', plan.Refusals));
    }

    private async Task<JsonHttpResult<DatabaseView>> AddDatabaseAsync(
        string name,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadAsync<DatabaseBody>(
            context.Request,
            """{"name":"shop"}""",
            none: null,
            cancellationToken
        );
        var database = Required.Text("name", body.Name);
        var (cluster, password) = await databases.EnsureAsync(name, database, cancellationToken);
        await audit.WriteAsync(
            SetupDriver.AuditKind,
            "",
            instance: null,
            context.Caller(),
            $"{name}: The password of the database {database} was shown."
        );
        var hosts = options.Stored.HostsBeside(cluster.Hosts).ToList();
        var view = new DatabaseView(
            hosts[0].Product == "postgresql" ? "postgresql" : "mysql",
            database,
            password,
            [.. hosts.Select(host => $"{host.Key}")],
            [.. cluster.AllRouters().Select(AddressOf).Distinct()],
            cluster.UsesTls
        );
        return TypedResults.Json(view, V2Json.Options);

        string AddressOf(JoinedRouter router) =>
            $"{hosts[0].Key with { Host = router.VirtualIp is "" ? router.Host : router.VirtualIp, Port = router.Port }}";
    }
}
