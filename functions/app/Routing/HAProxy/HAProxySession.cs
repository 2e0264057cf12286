using System.Net;
using System.Net.Sockets;
using System.Text;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Routing.HAProxy;

/// <summary>Enables and disables the servers of HAProxy's backends through its runtime API.</summary>
internal sealed class HAProxySession(HAProxyAdmin admin, List<HAProxyServer> writers, List<HAProxyServer> readers)
    : IRouterSession
{
    private const int MaxAnswerBytes = 1 << 20;

    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromMilliseconds(500);

    public static async Task<IRouterSession> OpenAsync(
        HAProxyAdmin admin,
        IReadOnlyList<InstanceKey> members,
        CancellationToken cancellationToken
    )
    {
        var reading = Task.WhenAll(
            ReadAsync(admin, admin.WriterBackend, members, cancellationToken),
            ReadAsync(admin, admin.ReaderBackend, members, cancellationToken)
        );
        await Task.WhenAll(EnsureAdminAsync(admin, cancellationToken), reading);
        var backends = await reading;
        return new HAProxySession(admin, backends[0], backends[1]);
    }

    public bool WritesTo(InstanceKey server) => writers.Exists(writer => writer.Member == server && !writer.IsDisabled);

    public bool Lacks(InstanceKey server) => !writers.Exists(writer => writer.Member == server);

    public string? FindFault(InstanceKey server)
    {
        var faults = writers.Where(writer => writer.Member == server).Select(writer => writer.Fault).ToList();
        return faults.Contains(null) ? null : faults.FirstOrDefault();
    }

    // HAProxy knows nothing of transactions, so there is nothing to wait for.
    public Task HoldAsync(CancellationToken cancellationToken) =>
        RunAsync(
            writers.Where(server => !server.IsDisabled).Select(server => $"set server {server.Path} state drain"),
            cancellationToken
        );

    public async Task PointAsync(RouteTarget target, CancellationToken cancellationToken)
    {
        // If no server is recognized as the primary, an unrecognized one may be it.
        var isMissing = Lacks(target.Primary);
        var others = writers.Where(server =>
            server.Member != target.Primary && (server.Member is not null || !isMissing)
        );
        await RunAsync(
            [
                .. others.SelectMany(Disable),
                .. writers.Where(server => server.Member == target.Primary).SelectMany(Enable),
                .. readers.Where(server => IsReadable(server) == true).SelectMany(Enable),
                .. readers.Where(server => IsReadable(server) == false).SelectMany(Disable),
            ],
            cancellationToken
        );
        if (isMissing)
        {
            throw new RouterException($"backend {admin.WriterBackend} has no server for the primary {target.Primary}");
        }

        // Once every member is recognized, the remaining servers are known to be outside the cluster.
        bool? IsReadable(HAProxyServer server) =>
            server.Member is { } key ? target.Readers.GetValueOrDefault(key)
            : target.Readers.Keys.All(member => readers.Exists(reader => reader.Member == member)) ? false
            : null;
    }

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        var current = await ReadAsync(admin, admin.WriterBackend, [], cancellationToken);
        var held = current.Where(server => server is { IsDraining: true, IsDisabled: false });
        await RunAsync(held.Select(server => $"set server {server.Path} state ready"), cancellationToken);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string[] Enable(HAProxyServer server) =>
        server.IsDisabled || server.IsDraining ? [$"set server {server.Path} state ready"] : [];

    private static string[] Disable(HAProxyServer server) =>
        server.IsDisabled ? [] : [$"set server {server.Path} state maint", $"shutdown sessions server {server.Path}"];

    // Lower levels can read the state, so they would otherwise fail only at the first change.
    private static async Task EnsureAdminAsync(HAProxyAdmin admin, CancellationToken cancellationToken)
    {
        var level = (await SendAsync(admin, "show cli level", cancellationToken)).Trim();
        if (level is "user" or "operator")
        {
            throw new RouterException($"its socket has level {level}, and needs level admin");
        }
    }

    private static async Task<List<HAProxyServer>> ReadAsync(
        HAProxyAdmin admin,
        string backend,
        IReadOnlyList<InstanceKey> members,
        CancellationToken cancellationToken
    )
    {
        if (backend.Length == 0)
        {
            return [];
        }

        var answer = await SendAsync(admin, $"show servers state {backend}", cancellationToken);
        var servers = HAProxyServer
            .Parse(backend, answer)
            .ConvertAll(server =>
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
            unnamed.Select(async member => (Key: member, Addresses: await ResolveAsync(member.Host, cancellationToken)))
        );
        return servers.ConvertAll(server => server with { Member = server.Member ?? FindByAddress(server) });

        InstanceKey? FindByAddress(HAProxyServer server) =>
            resolved
                .Where(member => member.Key.Port == server.Port && member.Addresses.Contains(server.Address))
                .Select(member => (InstanceKey?)member.Key)
                .FirstOrDefault();
    }

    private static async Task<string[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(host, cancellationToken)
                .WaitAsync(ResolveTimeout, cancellationToken);
            return [.. addresses.Select(address => address.ToString())];
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }

    // All commands are one line, so that a manager cannot die between two of them.
    private async Task RunAsync(IEnumerable<string> commands, CancellationToken cancellationToken)
    {
        var line = string.Join(';', commands);
        var answer = line.Length == 0 ? "" : await SendAsync(admin, line, cancellationToken);
        if (!string.IsNullOrWhiteSpace(answer))
        {
            throw new RouterException(answer.Trim().Split('\n')[0]) { IsRejection = true };
        }
    }

    private static async Task<string> SendAsync(HAProxyAdmin admin, string line, CancellationToken cancellationToken)
    {
        await using var stream = await RouterSocket.ConnectAsync(admin, requestTls: null, cancellationToken);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(line + "\n"), cancellationToken);
        var answer = new StringBuilder();
        var buffer = new byte[4096];
        while (answer.Length < MaxAnswerBytes)
        {
            var read = await stream.ReadAsync(buffer, cancellationToken);
            if (read == 0)
            {
                return answer.ToString();
            }

            answer.Append(Encoding.ASCII.GetString(buffer, 0, read));
        }

        throw new RouterException("its response is too long");
    }
}
