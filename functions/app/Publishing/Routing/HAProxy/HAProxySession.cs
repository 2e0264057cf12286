using System.Net;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>Enables and disables the servers of HAProxy's backends through its runtime API.</summary>
internal sealed class HAProxySession(
    HAProxyAdmin admin,
    List<HAProxyServer> writers,
    List<HAProxyServer> readers,
    List<HAProxyServer> checks
) : IRouterSession
{
    private const string AddedPrefix = "ham4db-";
    private const int ServersOnly = 4;

    // Its servers get no clients, so a failed check changes no route.
    private const string ChecksSuffix = "-checks";

    private bool IsJoined => admin.Fingerprint.Length > 0;

    private bool HasUnknownWriter => writers.Exists(server => server is { Member: null, IsDisabled: false });

    // The other servers must show that HAProxy reaches members at the addresses by which the manager knows them.
    private bool MayAddServer =>
        !HasUnknownWriter
        && writers.Exists(server => server.Member is not null)
        && !writers.Exists(server => server.Name.Contains(':'));

    public static async Task<IRouterSession> OpenAsync(
        HAProxyAdmin admin,
        IReadOnlyList<InstanceKey> members,
        CancellationToken cancellationToken
    )
    {
        string[] backends =
            admin.ReaderBackend.Length > 0 ? [admin.WriterBackend, admin.ReaderBackend] : [admin.WriterBackend];
        var checking = admin.WriterBackend + ChecksSuffix;
        var answers = await HAProxySocket.SendAsync(
            admin,
            [.. backends.Select(ShowServers), .. backends.Select(ShowCounts), ShowServers(checking), "show cli level"],
            cancellationToken
        );

        // Lower levels can read the state, so they would otherwise fail only at the first change.
        if (answers is [.., var level and ("user" or "operator")])
        {
            throw new RouterException($"its socket has level {level}, and needs level admin");
        }

        var routing = backends.Select(
            (backend, index) =>
                HAProxyServer.WithCounts(
                    HAProxyServer.Parse(backend, answers.ElementAtOrDefault(index) ?? ""),
                    answers.ElementAtOrDefault(backends.Length + index)
                )
        );

        // Older configurations have no backend for checks.
        var state = answers.ElementAtOrDefault(2 * backends.Length);
        var checks = state is ['1', '\n', ..] ? HAProxyServer.Parse(checking, state) : [];
        var servers = await Task.WhenAll(
            routing.Prepend(checks).Select(listed => MatchAsync(listed, members, cancellationToken))
        );
        return new HAProxySession(admin, servers[1], servers.ElementAtOrDefault(2) ?? [], checks: servers[0]);
    }

    public bool WritesTo(InstanceKey server) => writers.Exists(writer => writer.Member == server && !writer.IsDisabled);

    public bool Lacks(InstanceKey server) => !writers.Exists(writer => writer.Member == server);

    public string? FindFault(InstanceKey server)
    {
        var faults = writers.Where(writer => writer.Member == server).Select(writer => writer.Fault).ToList();
        return faults.Contains(null) ? null : faults.FirstOrDefault();
    }

    public ConnectCounts? CountConnects(InstanceKey server) => writers.Find(writer => writer.Member == server)?.Counts;

    public bool FailsCheck(InstanceKey server) =>
        checks.Exists(check => check.Member == server && check is { IsStopped: true, IsDisabled: false });

    // The recipe's Lua script adds this command. Without it, HAProxy answers with its help text. It takes an address,
    // because HAProxy can no longer delete a server that Lua has looked up.
    public async Task<bool?> ConnectsToAsync(InstanceKey server, CancellationToken cancellationToken)
    {
        if (
            writers.Find(writer => writer.Member == server) is not { } listed
            || !IPAddress.TryParse(listed.Address, out var address)
        )
        {
            return null;
        }

        var command = $"ham4db connect {address} {listed.Port}";
        return await HAProxySocket.SendAsync(admin, [command], cancellationToken) switch
        {
            ["connected"] => true,
            ["failed"] => false,
            _ => null,
        };
    }

    public async Task<string?> FindTestGapAsync(InstanceKey server, CancellationToken cancellationToken)
    {
        var help = await HAProxySocket.SendAsync(admin, ["help"], cancellationToken);
        return help.Any(text => text.Contains("ham4db connect", StringComparison.Ordinal))
            ? null
            : "Load the current wait.lua.";
    }

    public Task<RouterSetup> InspectAsync(CancellationToken cancellationToken)
    {
        var added = writers.Where(server =>
            server.Member is not null && server.Name.StartsWith(AddedPrefix, StringComparison.Ordinal)
        );
        var warnings = added
            .Select(server =>
                $"Ham4Db added {server.Member} to {server.Backend} without the other servers' options; list it in the configuration"
            )
            .ToList();
        if (IsJoined && checks.Count == 0)
        {
            warnings.Add("it does not check its connections to the members; repeat 'ham4db router add' there");
        }

        return Task.FromResult(new RouterSetup(Problem: null, warnings));
    }

    // HAProxy knows nothing of transactions, so there is nothing to wait for.
    public Task HoldAsync(CancellationToken cancellationToken) =>
        RunAsync(
            writers.Where(server => !server.IsDisabled).Select(server => $"set server {server.Path} state drain"),
            cancellationToken
        );

    public async Task CloseAsync(CancellationToken cancellationToken)
    {
        var open = writers.Concat(readers).Where(server => !server.IsDisabled || server.HasSessions);
        await RunAsync(await HAProxyClients.DisableAsync(admin, [.. open], cancellationToken), cancellationToken);
    }

    public async Task PointAsync(RouteTarget target, CancellationToken cancellationToken)
    {
        if (Lacks(target.Primary) && MayAddServer)
        {
            await TryAddAsync(target.Primary, cancellationToken);
        }

        await FollowNamesAsync(target.Reached, cancellationToken);

        // If no server is recognized as the primary, an unrecognized one may be it.
        var isMissing = Lacks(target.Primary);
        var others = writers.Where(server =>
            server.Member != target.Primary && (server.Member is not null || !isMissing)
        );
        var leaving = others
            .Concat(readers.Where(server => IsReadable(server) == false))
            .Where(server => !server.IsDisabled || server.HasSessions);
        await RunAsync(
            [
                .. await HAProxyClients.DisableAsync(admin, [.. leaving], cancellationToken),
                .. writers.Where(server => server.Member == target.Primary).SelectMany(Enable),
                .. readers.Where(server => IsReadable(server) == true).SelectMany(Enable),
            ],
            cancellationToken
        );
        if (isMissing)
        {
            throw new RouterException($"backend {admin.WriterBackend} has no server for the primary {target.Primary}")
            {
                LeavesNoWriter = !HasUnknownWriter,
            };
        }

        // Once every member is recognized, the remaining servers are known to be outside the cluster.
        bool? IsReadable(HAProxyServer server) =>
            server.Member is { } key ? target.Readers.GetValueOrDefault(key)
            : target.Readers.Keys.All(member => readers.Exists(reader => reader.Member == member)) ? false
            : null;
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        var answers = await HAProxySocket.SendAsync(admin, [ShowServers(admin.WriterBackend)], cancellationToken);
        var current = HAProxyServer.Parse(admin.WriterBackend, answers.FirstOrDefault() ?? "");
        var held = current.Where(server => server is { IsDraining: true, IsDisabled: false });
        await RunAsync(held.Select(server => $"set server {server.Path} state ready"), cancellationToken);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string[] Enable(HAProxyServer server) =>
        server.IsDisabled || server.IsDraining ? [$"set server {server.Path} state ready"] : [];

    private static string ShowServers(string backend) => $"show servers state {backend}";

    private static string ShowCounts(string backend) => $"show stat {backend} {ServersOnly} -1";

    private static async Task<List<HAProxyServer>> MatchAsync(
        List<HAProxyServer> listed,
        IReadOnlyList<InstanceKey> members,
        CancellationToken cancellationToken
    )
    {
        var servers = listed.ConvertAll(server =>
            server with
            {
                Member = members.Where(server.IsNamed).Cast<InstanceKey?>().FirstOrDefault(),
            }
        );
        if (servers.TrueForAll(server => server.Member is not null))
        {
            return servers;
        }

        var unnamed = members.Where(member => !servers.Exists(server => server.Member == member));
        var resolved = await Task.WhenAll(
            unnamed.Select(async member =>
                (Key: member, Addresses: await RouterSocket.ResolveAsync(member.Host, cancellationToken))
            )
        );
        return servers.ConvertAll(server => server with { Member = server.Member ?? FindByAddress(server) });

        InstanceKey? FindByAddress(HAProxyServer server) =>
            resolved
                .Where(member => member.Key.Port == server.Port && member.Addresses.Contains(server.Address))
                .Select(member => (InstanceKey?)member.Key)
                .FirstOrDefault();
    }

    // A configuration of an earlier recipe may rely on addresses that differ from the manager's.
    private async Task FollowNamesAsync(IReadOnlyList<InstanceKey> reached, CancellationToken cancellationToken)
    {
        if (IsJoined || checks.Count > 0)
        {
            // HAProxy confirms each change in words. The checks show whether it has worked.
            var commands = HAProxyAddresses.Follow([.. writers, .. readers, .. checks], reached, RecentAddresses.Of);
            await HAProxySocket.SendAsync(admin, commands, cancellationToken);
        }
    }

    // This is a last resort, because a server that is added at run time lacks the options in the configuration.
    private async Task TryAddAsync(InstanceKey primary, CancellationToken cancellationToken)
    {
        var addresses = await RouterSocket.ResolveAsync(primary.Host, cancellationToken);

        // Debian resolves this manager's own host to a loopback address, which leads to another server on the router's host.
        var usable = addresses.Where(candidate => !IsJoined || !IPAddress.IsLoopback(IPAddress.Parse(candidate)));
        if (usable.OrderBy(candidate => candidate.Contains(':')).FirstOrDefault() is not { } address)
        {
            return;
        }

        var name = $"{AddedPrefix}{address.Replace(':', '-')}-{primary.Port}";
        var add = $"add server {admin.WriterBackend}/{name} {primary with { Host = address }}";
        var answers = await HAProxySocket.SendAsync(
            admin,
            ["experimental-mode on", add, ShowServers(admin.WriterBackend)],
            cancellationToken
        );

        // Versions before 2.4 and static balancing algorithms refuse, and the server then stays missing.
        var listed = answers is [.., ['1', '\n', ..] state] ? HAProxyServer.Parse(admin.WriterBackend, state) : [];
        writers.AddRange(
            listed.Where(server => server.Name == name).Select(server => server with { Member = primary })
        );
    }

    private async Task RunAsync(IEnumerable<string> commands, CancellationToken cancellationToken)
    {
        if (await HAProxySocket.SendAsync(admin, commands, cancellationToken) is [var error, ..])
        {
            throw new RouterException(error.Split('\n')[0]) { IsRejection = true };
        }
    }
}
