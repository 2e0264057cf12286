using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;

[assembly: AssemblyFixture(typeof(SharedServers))]

namespace Ham4Db.EndToEnd.Tests.Support;

/// <summary>Gives all fleets of this suite one pool of servers.</summary>
public sealed class SharedServers : IAsyncDisposable
{
    private readonly ServerPool _pool = new();

    public SharedServers() => Fleet.Pool = _pool;

    public ValueTask DisposeAsync() => _pool.DisposeAsync();
}
