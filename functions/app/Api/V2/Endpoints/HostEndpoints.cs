using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>The hosts that have joined, the tokens that admit them, and the settings that their agents fetch.</summary>
internal sealed class HostEndpoints(
    Enrollment enrollment,
    Admission admission,
    HostJoining joining,
    RouterJoining routers,
    Audit audit,
    Ham4DbOptions options,
    ManagedMembers members
) : IEndpointGroup
{
    private const int HashLength = 32;

    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/hosts", ListAsync)
            .Named("ListHosts", "The database hosts, managers and routers that have joined.");
        group
            .MapDelete("/hosts/{name}", RemoveAsync)
            .Named(
                "RemoveHost",
                "Removes a manager, a router, or a host that is in no cluster.",
                EndpointDoc.NoContent
            );
        group
            .MapPost("/join-tokens", NewTokenAsync)
            .Named(
                "CreateJoinToken",
                "Makes a token with which hosts can join for two hours.",
                new() { Body = typeof(JoinTokenBody), IsBodyOptional = true }
            );
        group
            .MapDelete("/join-tokens", RevokeTokensAsync)
            .Named("RevokeJoinTokens", "Revokes every join token that has been made so far.", EndpointDoc.NoContent);
        group
            .MapGet("/keys", DescribeKeysAsync)
            .Named("GetKeys", "How far this manager has come in replacing its CA and its secret.");
        group
            .MapPost("/host-reports", ReportAsync)
            .Named(
                "ReportHost",
                "Gives the agent of a joined host its settings, and renews its certificate.",
                new() { Body = typeof(HostReportBody) }
            );
    }

    private static HostView Show(JoinedHost host, StoredSettings settings) =>
        new(
            host.Name,
            host.IsManager ? "manager" : "database",
            host.Product,
            host.IsManager ? new Uri(host.ManagerUrl).Port : host.Port,
            host.IsManager ? "" : settings.ClusterOf(host.Name)?.Name ?? "",
            host.JoinedAt,
            host.CertificateExpiresAt,
            host.RemovedAt is not null
        );

    private static HostView Show(ManagedCluster cluster, JoinedRouter router) =>
        new(
            router.Host,
            "router",
            "",
            router.Port,
            cluster.Name,
            router.JoinedAt,
            CertificateExpiresAt: null,
            IsRemoved: false
        );

    // PostgreSQL's agent shares the manager's role, because a fence ends the sessions of every other role.
    private static HostLogin[] LoginsOf(JoinedHost host, ClusterAccounts? accounts) =>
        accounts is null
            ? []
            :
            [
                host.Product == "postgresql"
                    ? new("agent", accounts.Manager, accounts.ManagerPassword)
                    : new("agent", accounts.Agent, accounts.AgentPassword),
                new("replica", accounts.Replica.User, accounts.Replica.Password),
            ];

    private static bool IsSet(string name, string? value) =>
        bool.TryParse(value ?? "false", out var isSet)
            ? isSet
            : throw OperationException.Invalid($"{name} must be true or false.");

    /// <returns>Null for a router. Unless a role is named, a host's server goes before its manager.</returns>
    private static JoinedHost? FindToRemove(StoredSettings settings, string name, bool isRouter, bool isManager) =>
        (isRouter, isManager) switch
        {
            (true, true) => throw OperationException.Invalid("Set only one of router and manager."),
            (true, _) => null,
            (_, true) => settings.FindManager(name)
                ?? throw OperationException.NotFound(
                    $"No manager {Ham4Db.Agents.AgentFailures.Clean(name)} has joined."
                ),
            _ => settings.FindHost(name) ?? settings.FindManager(name),
        };

    private async Task<JsonHttpResult<HostsView>> ListAsync(CancellationToken cancellationToken)
    {
        var settings = enrollment.IsEnabled ? await enrollment.ReadAsync(cancellationToken) : StoredSettings.None;
        var hosts = settings
            .Hosts.Select(host => Show(host, settings))
            .Concat(settings.Clusters.SelectMany(cluster => cluster.AllRouters(), Show));
        return TypedResults.Json(
            new HostsView(enrollment.IsEnabled, [.. hosts.OrderBy(host => host.Name, StringComparer.Ordinal)]),
            V2Json.Options
        );
    }

    private async Task<IResult> RemoveAsync(
        string name,
        string? router,
        string? manager,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var settings = await enrollment.ReadSharedAsync(cancellationToken);
        var host = FindToRemove(settings, name, IsSet(nameof(router), router), IsSet(nameof(manager), manager));
        if (host is null)
        {
            var wasRouter = await routers.RemoveAsync(name.ToLowerInvariant(), cancellationToken);
            if (!wasRouter)
            {
                throw OperationException.NotFound($"No host {Ham4Db.Agents.AgentFailures.Clean(name)} has joined.");
            }
        }
        else if (
            !host.IsManager
            && settings.ClusterOf(host.Name) is { } cluster
            && await members.ProbeAsync(cluster.Hosts, cancellationToken) is { } topology
            && (cluster.DataLoss is not null || topology.Alias == cluster.Name)
        )
        {
            throw OperationException.Refused(
                $"{host.Name} is in the cluster {cluster.Name}. Remove it with the action remove of that setup."
            );
        }
        else if (host.IsManager && host.Name == ManagerCertificate.UrlOf(options).IdnHost)
        {
            throw OperationException.Refused(
                $"{host.Name} is this manager. Stop it, and remove it through another one."
            );
        }
        else
        {
            await joining.RevokeAsync(host, cancellationToken);
        }

        await audit.WriteAsync("remove-host", "", instance: null, context.Caller(), $"{name} was removed.");
        return TypedResults.NoContent();
    }

    private async Task<JsonHttpResult<JoinTokenView>> NewTokenAsync(
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadAsync(
            context.Request,
            """{"isForManager":false}""",
            new JoinTokenBody(),
            cancellationToken
        );
        var isForManager = body.IsForManager == true;
        var replaced = body.Replaces is null ? "" : FindReplaced(body.Replaces, isForManager);
        var (token, expiresAt) = admission.NewToken(isForManager, replaced);
        var admitted =
            isForManager ? "managers"
            : replaced.Length > 0 ? $"a replacement of {replaced}"
            : "hosts and routers";
        await audit.WriteAsync(
            "join-token",
            "",
            instance: null,
            context.Caller(),
            $"A token admits {admitted} until {expiresAt:u}."
        );
        var url = ManagerCertificate.UrlOf(options);
        var address = options.BehindProxy ? url.AbsoluteUri.TrimEnd('/') : $"{url.Host}:{url.Port}";
        return TypedResults.Json(new JoinTokenView(token, address, expiresAt), V2Json.Options);
    }

    private string FindReplaced(string given, bool isForManager) =>
        !isForManager && options.Stored.FindHost(options.Stored.NameOf(given)) is { RemovedAt: null } host
            ? host.Name
            : throw OperationException.Invalid(
                "Only a database host that has joined needs a token for its replacement."
            );

    private async Task<IResult> RevokeTokensAsync(HttpContext context, CancellationToken cancellationToken)
    {
        await joining.RevokeTokensAsync(cancellationToken);
        await audit.WriteAsync("join-token", "", instance: null, context.Caller(), "All join tokens were revoked.");
        return TypedResults.NoContent();
    }

    private async Task<JsonHttpResult<KeysView>> DescribeKeysAsync(CancellationToken cancellationToken)
    {
        var settings = await enrollment.ReadSharedAsync(cancellationToken);
        return TypedResults.Json(
            new KeysView(enrollment.Keys.Stage, KeyRotation.FindAwaited(enrollment.Keys, settings)),
            V2Json.Options
        );
    }

    private async Task<JsonHttpResult<HostSettingsView>> ReportAsync(
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadOpenAsync<HostReportBody>(context.Request, "{}", cancellationToken);
        // Every agent asks regularly, so a store's outage must not log an error each time.
        if (!enrollment.IsShared)
        {
            throw OperationException.Refused("This manager cannot reach the shared store.");
        }

        var settings = await enrollment.ReadSharedAsync(cancellationToken);
        if (settings.FindHost(HostAuthenticator.HostOf(context)?.Name ?? "") is not { RemovedAt: null } host)
        {
            throw OperationException.Refused("Only the agent of a joined host can fetch its settings.");
        }

        if (body is { Trusts: { Length: HashLength } trusts, IssuedBy: { Length: HashLength } issuedBy })
        {
            await joining.RecordKeysAsync(host, trusts, issuedBy, cancellationToken);
        }

        var cluster = settings.ClusterOf(host.Name);
        var secret = enrollment.Keys.Secrets;
        var spare = LoginsOf(host, ClusterAccounts.Decrypt(cluster?.SpareAccounts, secret))
            .Select(login => login with { Use = "spare" });
        var view = new HostSettingsView(
            await joining.RenewAsync(host, body.CertificateExpiresAt, body.IssuedBy, cancellationToken),
            enrollment.ManagerUrls,
            cluster?.UsesTls == true,
            [.. LoginsOf(host, ClusterAccounts.Decrypt(cluster?.Accounts, secret)), .. spare],
            enrollment.Keys.Trusted,
            body.WantsProof == true
                && await members.ProbeAsync(cluster?.Hosts ?? [], cancellationToken)
                    is { Primary.IsLastCheckValid: true }
        );
        return TypedResults.Json(view, V2Json.Options);
    }
}
