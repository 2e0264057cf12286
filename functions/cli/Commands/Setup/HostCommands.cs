using System.CommandLine;
using System.Text.Json.Nodes;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Records;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The commands <c>token</c> and <c>hosts</c>.</summary>
internal static class HostCommands
{
    public static readonly string TokenPath = ApiClient.Path("v2", "join-tokens");

    private static readonly string HostsPath = ApiClient.Path("v2", "hosts");

    public static Command[] Create(CliEnvironment environment) => [Token(environment), List(environment)];

    /// <summary>The joined hosts; none if the manager is too old, or the caller may not list them.</summary>
    public static async Task<IReadOnlyList<HostView>> TryListAsync(CommandRun run, CancellationToken cancellationToken)
    {
        try
        {
            return (await run.Api.ReadAsync<HostsView>(HostsPath, cancellationToken)).Hosts ?? [];
        }
        catch (CliException exception) when (exception.ExitCode != ExitCodes.Unreachable)
        {
            return [];
        }
    }

    private static Command Token(CliEnvironment environment)
    {
        var manager = new Option<bool>("--manager")
        {
            Description = "Admit a manager, which receives the CA's key, instead of hosts and routers.",
        };
        var replace = new Option<string>("--replace")
        {
            Description =
                "Admit only this database host, which was reinstalled. It keeps its data and its place in the cluster.",
            HelpName = "host",
        };
        var revoke = new Option<bool>("--revoke")
        {
            Description = "Make no token, and revoke all that were made so far.",
        };
        return ClientCommand.Create(
            "token",
            "Make a token with which hosts can join for two hours.",
            environment,
            [manager, replace, revoke],
            async (run, cancellationToken) =>
            {
                if (run.Parsed.GetValue(revoke))
                {
                    await run.Api.DeleteAsync(TokenPath, cancellationToken);
                    run.Print("All join tokens are revoked. Hosts that have joined stay.");
                    return;
                }

                // An older manager rejects a property that it does not know.
                var isForManager = run.Parsed.GetValue(manager);
                var body = new JsonObject { ["isForManager"] = isForManager };
                if (run.Parsed.GetValue(replace) is { } replaced)
                {
                    body["replaces"] = replaced;
                }

                var answer = await run.Api.PostAsync(TokenPath, body.ToJsonString(), cancellationToken);
                var token = answer.Read<JoinTokenView>();
                var line = $"{(isForManager ? "ham4db" : "ham4db-agent")} join {token.Manager} --token {token.Token}";
                await run.ShowAsync(answer, _ => run.Environment.Output.WriteLine(SafeText.Clean(line)));
            }
        );
    }

    private static Command List(CliEnvironment environment) =>
        ClientCommand.Create(
            "hosts",
            "Show or remove the hosts that have joined.",
            environment,
            [Remove(environment)],
            async (run, cancellationToken) =>
            {
                var answer = await run.Api.GetAsync(HostsPath, cancellationToken);
                var rows = answer
                    .Read<HostsView>()
                    .Hosts.Select(host =>
                        (string?[])
                            [
                                $"{host.Name}:{host.Port}",
                                host.Engine.Length > 0 ? host.Engine : host.Kind,
                                host.IsRemoved ? "(removed)" : host.Cluster,
                                host.IsRemoved ? "" : $"{host.CertificateExpiresAt:yyyy-MM-dd}",
                            ]
                    );
                await run.ShowAsync(answer, _ =>
                    RowsView.Show(
                        run.Screen,
                        "No host has joined.",
                        ["Host", "Runs", "Cluster", "Certificate expires"],
                        rows
                    )
                );
            }
        );

    private static Command Remove(CliEnvironment environment)
    {
        var host = TextArgument.Create("host", "Its name.");
        var router = new Option<bool>("--router")
        {
            Description = "Remove only the router on a host that runs a server or a manager too.",
        };
        var manager = new Option<bool>("--manager")
        {
            Description = "Remove only the manager on a host that runs a server or a router too.",
        };
        return ClientCommand.Create(
            "remove",
            "Remove a host's server, manager and router, and revoke their credentials. A cluster that loses a server gets new passwords.",
            environment,
            [host, router, manager],
            async (run, cancellationToken) =>
            {
                var given = run.Parsed.GetRequiredValue(host).ToLowerInvariant();
                var listed = await TryListAsync(run, cancellationToken);
                var name = listed.FirstOrDefault(known => given == $"{known.Name}:{known.Port}")?.Name ?? given;
                var roles = listed.Where(known => known.Name == name).ToList();
                var (onlyRouter, onlyManager) = (run.Parsed.GetValue(router), run.Parsed.GetValue(manager));
                if (onlyRouter || onlyManager)
                {
                    await (onlyRouter ? DeleteAsync(run, name, "router=true", cancellationToken) : Task.CompletedTask);
                    await (
                        onlyManager ? DeleteAsync(run, name, "manager=true", cancellationToken) : Task.CompletedTask
                    );
                    var parts =
                        onlyRouter && onlyManager ? "router and the manager"
                        : onlyRouter ? "router"
                        : "manager";
                    run.Print(
                        $"Ham4Db has removed the {parts} of {name}. Stop what is removed, because nothing manages it now."
                    );
                    return;
                }

                await RemoveAllAsync(run, name, roles, cancellationToken);
                run.Print($"{name} is removed. Stop its services, because nothing manages them now.");
            }
        );
    }

    // The server goes first, because its removal can be refused. A repetition continues with the roles that are left.
    private static async Task RemoveAllAsync(
        CommandRun run,
        string name,
        List<HostView> roles,
        CancellationToken cancellationToken
    )
    {
        var cluster = await FindClusterAsync(run, name, cancellationToken);
        if (cluster is null || !await IsMonitoredAsync(run, cluster, cancellationToken))
        {
            await DeleteAsync(run, name, "router=false", cancellationToken);
        }
        else
        {
            await new SetupChange(run, cluster, SetupAction.Remove, [name]).RunAsync(
                isDryRun: false,
                cancellationToken
            );
        }

        var hasServer = roles.Exists(role => role.Kind == "database");
        if (roles.Exists(role => role.Kind == "router") && roles.Exists(role => role.Kind != "router"))
        {
            await DeleteAsync(run, name, "router=true", cancellationToken);
        }

        if (hasServer && roles.Exists(role => role is { Kind: "manager", IsRemoved: false }))
        {
            await DeleteAsync(run, name, "manager=true", cancellationToken);
        }
    }

    private static Task DeleteAsync(CommandRun run, string name, string query, CancellationToken cancellationToken) =>
        run.Api.DeleteAsync($"{HostsPath}/{Uri.EscapeDataString(name)}?{query}", cancellationToken);

    // A creation that has failed early leaves its hosts reserved for a cluster that does not exist.
    private static async Task<bool> IsMonitoredAsync(
        CommandRun run,
        string cluster,
        CancellationToken cancellationToken
    )
    {
        var setup = await run.Api.ReadAsync<SetupView>(SetupChange.PathOf(cluster), cancellationToken);
        var clusters = await run.Api.GetAsync(ApiClient.Path("v2", "clusters"), cancellationToken);
        return setup.State != SetupState.Failed
            || clusters.Json.EnumerateArray().Any(listed => listed.GetProperty("alias").GetString() == cluster);
    }

    // A removal that was interrupted has taken the host out of its cluster, and has yet to replace the passwords.
    private static async Task<string?> FindClusterAsync(
        CommandRun run,
        string name,
        CancellationToken cancellationToken
    )
    {
        var hosts = (await run.Api.ReadAsync<HostsView>(HostsPath, cancellationToken))
            .Hosts.Where(host => host.Kind == "database")
            .ToList();
        if (hosts.Find(host => host.Name == name) is { Cluster.Length: > 0 } member)
        {
            return member.Cluster;
        }

        foreach (var cluster in hosts.Select(host => host.Cluster).Where(cluster => cluster.Length > 0).Distinct())
        {
            var setup = await run.Api.ReadAsync<SetupView>(SetupChange.PathOf(cluster), cancellationToken);
            if (setup is { Action: SetupAction.Remove, State: not SetupState.Succeeded } && setup.Hosts.Contains(name))
            {
                return cluster;
            }
        }

        return null;
    }
}
