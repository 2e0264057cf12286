using System.Diagnostics;

namespace Ham4Db.Topologies;

/// <summary>
/// Real servers that replicate from each other on this machine. Disposing it leaves nothing behind but what a pool keeps;
/// the end of this process, SIGKILL included, leaves nothing.
/// </summary>
public sealed class Topology : IAsyncDisposable
{
    private static readonly TimeSpan ReplicationTimeout = TimeSpan.FromSeconds(30);
    private readonly Func<Task> _end;
    private int _disposed;

    private Topology(
        TopologyOptions options,
        IReadOnlyList<DatabaseServer> servers,
        TopologyNetwork? network,
        Func<Task> end
    )
    {
        Options = options;
        Servers = servers;
        Network = network;
        _end = end;
    }

    public TopologyOptions Options { get; }

    /// <summary>In the order of the layout.</summary>
    public IReadOnlyList<DatabaseServer> Servers { get; }

    /// <summary>The server that was the primary at the start.</summary>
    public DatabaseServer Primary => Servers[0];

    /// <summary>Faults of the network; null when the servers listen on loopback.</summary>
    public TopologyNetwork? Network { get; }

    /// <summary>The failover manager's account, with <see cref="ManagerGrants"/> and nothing else.</summary>
    public string ManagerUser => Accounts.ManagerUser;

    public string ManagerPassword => Accounts.ManagerPassword;

    public string ReplicationUser => Accounts.ReplicationUser;

    public string ReplicationPassword => Accounts.ReplicationPassword;

    /// <summary>An ordinary client's account: may read and write rows of <see cref="DemoSchema"/>, where the server is writable.</summary>
    public string AppUser => Accounts.AppUser;

    public string AppPassword => Accounts.AppPassword;

    /// <summary>Database with one empty table, <c>writes</c>, for <see cref="WriterProbe"/>.</summary>
    public string DemoSchema => Accounts.DemoSchema;

    /// <summary>Returns when every replica replicates, has the demo's table, and (with semi-sync) is known to its source as a semi-synchronous one.</summary>
    /// <exception cref="TopologyException">It cannot be had on this machine.</exception>
    public static async Task<Topology> StartAsync(
        TopologyOptions options,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        var installation = await ServerBinaries.InstallAsync(options.Flavor, options.Progress, cancellationToken);
        var template = await DataTemplate.EnsureAsync(installation, options.Progress, cancellationToken);
        var indexes = Enumerable.Range(0, options.Layout.SourceOf.Count);
        if (options.Pool is { } pool && options.Hosts is null && ServerPool.Serves(options))
        {
            PooledServer[] pooled = [.. indexes.Select(index => pool.Take(installation, options, index))];
            return await new Topology(options, [.. pooled.Select(one => one.Server)], network: null, () =>
                pool.ReturnAsync(pooled)
            ).StartAsync(index => pooled[index].StartAsync(template, cancellationToken), cancellationToken);
        }

        var folder = DataFolder.Create(options.Folder);
        var network = options.UseNetworkNamespaces
            ? new TopologyNetwork(options.Layout.SourceOf.Count + options.SpareHosts)
            : null;
        var janitor = new Janitor(folder, network?.RemovalCommands ?? "");
        DatabaseServer[] servers =
        [
            .. indexes.Select(index => DatabaseServer.Create(installation, options, index, folder, network)),
        ];
        return await new Topology(options, servers, network, EndAsync).StartAsync(
            index => servers[index].StartAsync(template, cancellationToken),
            cancellationToken
        );

        async Task EndAsync()
        {
            foreach (var server in servers)
            {
                await server.EndAsync();
            }
            await janitor.DisposeAsync();
        }
    }

    /// <summary>Kills the servers and removes their data, or gives them back to <see cref="TopologyOptions.Pool"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            await _end();
        }
    }

    private async Task<Topology> StartAsync(Func<int, Task> startServer, CancellationToken cancellationToken)
    {
        try
        {
            if (Network is not null)
            {
                await Network.CreateAsync(cancellationToken);
            }
            await Task.WhenAll(Servers.Select((_, index) => Task.Run(() => startServer(index), cancellationToken)));
            if (Options.ManualConfiguration is null)
            {
                await ReplicateAsync(cancellationToken);
            }
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    private async Task ReplicateAsync(CancellationToken cancellationToken)
    {
        var sourceOf = Options.Layout.SourceOf;
        await Task.WhenAll(
            Servers
                .Skip(1)
                .Select(
                    (replica, i) =>
                        replica.ExecuteAsync(
                            ReplicationStatements.Follow(Options.Flavor, Servers[sourceOf[i + 1]], Options.UseGtid),
                            cancellationToken
                        )
                )
        );
        await Primary.ExecuteAsync(
            ReplicationStatements.BecomePrimary(Options.Flavor, Options.SemiSync),
            cancellationToken
        );
        await Primary.ExecuteAsync(ReplicationStatements.CreateDemoSchema, cancellationToken);
        await Task.WhenAll(
            Servers
                .Skip(1)
                .Select(replica =>
                    UntilAsync(
                        $"server {replica.ServerNumber} has the first transactions of server 1",
                        async () =>
                            await replica.QueryAsync<int>(ReplicationStatements.CountDemoTable, cancellationToken) == 1,
                        cancellationToken
                    )
                )
        );
        if (Options.SemiSync)
        {
            var direct = sourceOf.Count(source => source == 0);
            await UntilAsync(
                "server 1 has semi-synchronous replicas",
                async () =>
                    await Primary.QueryAsync<int>(
                        ReplicationStatements.SemiSyncClients(Options.Flavor),
                        cancellationToken
                    ) == direct,
                cancellationToken
            );
        }
    }

    private static async Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            if (watch.Elapsed > ReplicationTimeout)
            {
                throw new TopologyException($"Waited {ReplicationTimeout.TotalSeconds:0} s in vain until {what}.");
            }
            await Task.Delay(10, cancellationToken);
        }
    }
}
