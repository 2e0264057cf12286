using System.CommandLine;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary><c>router add</c>: configures a router on this host for a cluster, and registers it.</summary>
internal static class RouterCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = TextArgument.Create("cluster", "The name from 'ham4db create' or 'ham4db protect'.");
        var haproxy = new Option<bool>("--haproxy") { Description = "The router is HAProxy, which must be installed." };
        var pgbouncer = new Option<bool>("--pgbouncer")
        {
            Description = "The router is PgBouncer 1.21 or later, behind which a switchover causes no errors.",
        };
        var virtualIp = new Option<string>("--virtual-ip")
        {
            Description =
                $"A free IPv4 address that keepalived keeps on one of the routers. '{VirtualIp.None}' gives it up.",
            HelpName = "address",
        };
        var manager = new Option<string>("--manager")
        {
            Description = "A running manager.",
            HelpName = "host:port",
            Required = true,
        };
        var token = JoinOptions.Token("ham4db token");
        var address = ManagerInstallation.AddressOption();
        var port = new Option<int?>("--port")
        {
            Description =
                "Where applications reach the primary. HAProxy's next port leads to the replicas. Default: from 5000, or 6432 for PgBouncer.",
        };
        var add = new Command(
            "add",
            "Configure HAProxy or PgBouncer on this host for a cluster, register it, and test it."
        )
        {
            cluster,
            haproxy,
            pgbouncer,
            virtualIp,
            manager,
            token,
            address,
            port,
        };
        add.SetAction(
            async (parsed, cancellationToken) =>
            {
                if (parsed.GetValue(haproxy) == parsed.GetValue(pgbouncer))
                {
                    throw new CliException(ExitCodes.Usage, "Choose the router with either --haproxy or --pgbouncer.");
                }

                var order = new RouterOrder(
                    parsed.GetRequiredValue(cluster),
                    ManagerInstallation.NameOf(parsed.GetValue(address)),
                    JoinOptions.TokenOf(parsed.GetValue(token), environment),
                    parsed.GetValue(port),
                    environment.Time
                );
                var shared = VirtualIp.Parse(parsed.GetValue(virtualIp));
                SystemSetup.EnsureRootAndSystemd("ham4db router add");
                IRouterSetup router = parsed.GetValue(haproxy) ? new HAProxySetup(order) : new PgBouncerSetup(order);
                await environment.Output.WriteLineAsync(
                    await AddAsync(parsed.GetRequiredValue(manager), order, router, shared, cancellationToken),
                    CancellationToken.None
                );
                return ExitCodes.Ok;
            }
        );
        return new("router", "Set up a router for a cluster.") { add };
    }

    private static async Task<string> AddAsync(
        string manager,
        RouterOrder order,
        IRouterSetup router,
        VirtualIp? shared,
        CancellationToken cancellationToken
    )
    {
        await router.CheckHostAsync(cancellationToken);
        var (client, _) = await JoinClient.OpenAsync(manager, order.Token, cancellationToken);
        using var closing = client;
        await (shared?.CheckAsync(cancellationToken) ?? Task.CompletedTask);
        var added = await router.AddAsync(client, cancellationToken);
        var isChanged = added.IsChanged;
        if (shared is not null)
        {
            // The managers watch the address from the registration on, so it must work by then.
            isChanged |= await shared.ApplyAsync(order.Cluster, router.Unit, cancellationToken);
            added.Request["virtualIp"] = shared.Text;
            await client.SendAsync(router.JoinPath, added.Request, cancellationToken);
        }

        var host = shared is { Text.Length: > 0 } ? shared.Text : order.Host;
        var serves = isChanged ? "serves" : "already serves";
        return string.Join(
            '\n',
            added.Notes.Prepend($"{router.Name} {serves} {order.Cluster}: {router.Describe(host, added.Port)}.")
        );
    }
}
