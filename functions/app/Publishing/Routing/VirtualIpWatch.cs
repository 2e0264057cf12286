using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Ham4Db.Core.Health;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>Finds the virtual IPs at which no router responds. Every router can be healthy while none holds the address.</summary>
public sealed class VirtualIpWatch(Ham4DbOptions options, TimeProvider time)
{
    private const string Finding = "No router responds at the virtual IP";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    // keepalived needs about 4 s to move the address of a lost host.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(8);

    // A cluster that another manager has monitored in between is judged afresh.
    private static readonly TimeSpan OutdatedAfter = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<IPEndPoint, Task> _tests = new();
    private readonly ConcurrentDictionary<IPEndPoint, Silence?> _results = new();

    /// <summary>Whether a stored line is one of these findings. Only the manager that monitors a cluster makes them.</summary>
    public static bool IsFinding(CheckLine line) => line.Description.StartsWith(Finding, StringComparison.Ordinal);

    /// <summary>The findings of the earlier tests. It begins the next ones, and does not wait for them.</summary>
    public IReadOnlyList<CheckLine> Check(ClusterTopology topology) =>
        [
            .. (options.Stored.ClusterOf(topology)?.AllRouters() ?? [])
                .Where(router => router.VirtualIp.Length > 0)
                .Select(EndpointOf)
                .Distinct()
                .Where(IsSilent)
                .Select(endpoint => new CheckLine(
                    CheckTopic.Router,
                    CheckStatus.Fail,
                    $"{Finding} {endpoint.Address}. See 'systemctl status keepalived' on the routers.",
                    Instance: topology.Primary?.Key
                ))
                .Distinct(),
        ];

    /// <summary>Whether a router responds at its virtual IP now.</summary>
    internal Task<bool> RespondsAsync(JoinedRouter router) => RespondsAsync(EndpointOf(router));

    // A connection to the applications' port would reach a server, and MySQL blocks hosts that do not log in.
    private static IPEndPoint EndpointOf(JoinedRouter router) =>
        new(IPAddress.Parse(router.VirtualIp), router.AdminPort);

    private bool IsSilent(IPEndPoint endpoint)
    {
        var last = _results.GetValueOrDefault(endpoint);
        var silence = last is not null && time.GetElapsedTime(last.Latest) < OutdatedAfter ? last : null;
        if (_tests.GetValueOrDefault(endpoint) is not { IsCompleted: false })
        {
            _tests[endpoint] = TestAsync(endpoint, silence);
        }

        return silence is not null && time.GetElapsedTime(silence.Since, silence.Latest) >= Tolerance;
    }

    private async Task TestAsync(IPEndPoint endpoint, Silence? before)
    {
        var began = time.GetTimestamp();
        _results[endpoint] = await RespondsAsync(endpoint) ? null : new(before?.Since ?? began, began);
    }

    private async Task<bool> RespondsAsync(IPEndPoint endpoint)
    {
        using var deadline = new Deadline(ConnectTimeout, time, CancellationToken.None);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, deadline.Token);
            return true;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>The timestamps of the first and the latest of the tests that have failed in a row.</summary>
    private sealed record Silence(long Since, long Latest);
}
