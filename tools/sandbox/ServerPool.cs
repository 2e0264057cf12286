using System.Collections.Concurrent;

namespace Ham4Db.Topologies;

/// <summary>
/// Servers that one topology leaves to the next: to start MySQL costs more than most tests do with it.
/// Only one that is as good as new is kept; see <see cref="PooledServer"/>.
/// </summary>
public sealed class ServerPool : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, ConcurrentStack<PooledServer>> _byConfiguration = new(
        StringComparer.Ordinal
    );

    /// <summary>Kills those that wait.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var waiting in _byConfiguration.Values)
        {
            while (waiting.TryPop(out var server))
            {
                await server.DisposeAsync();
            }
        }
    }

    /// <summary>MariaDB starts as fast as it is reset, and a server that is set up for one test fits no other.</summary>
    internal static bool Serves(TopologyOptions options) =>
        options is { Flavor: ServerFlavor.MySql, UseNetworkNamespaces: false, PerformanceSchema: false, Folder: null }
        && options.ExtraSettings.Values.All(lines => lines.Count == 0);

    /// <summary>One that waits with this configuration, or one that is not started yet.</summary>
    internal PooledServer Take(ServerInstallation installation, TopologyOptions options, int index)
    {
        var configuration = ServerConfiguration.Text(installation, options, index, folder: "", host: "", port: 0);
        if (!Waiting(configuration).TryPop(out var server))
        {
            return new PooledServer(installation, options, index, configuration);
        }
        server.Server.Resume();
        return server;
    }

    /// <summary>Keeps those of a topology that can be reset, and kills the others.</summary>
    internal async Task ReturnAsync(IReadOnlyList<PooledServer> servers)
    {
        // None may connect to another once that is reset.
        await Task.WhenAll(servers.Select(server => server.StopReplicatingAsync()));
        await Task.WhenAll(
            servers.Select(async server =>
            {
                if (await server.TryResetAsync())
                {
                    // An idle MySQL takes a hundredth of a processor.
                    server.Server.Hang();
                    Waiting(server.Configuration).Push(server);
                }
                else
                {
                    await server.DisposeAsync();
                }
            })
        );
    }

    private ConcurrentStack<PooledServer> Waiting(string configuration) =>
        _byConfiguration.GetOrAdd(configuration, _ => new());
}
