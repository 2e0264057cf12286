using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>The managers of a round. The first is the one that faults are done to; the others, if there are any, share its store or know nothing of it.</summary>
internal sealed class ManagerGroup : IAsyncDisposable
{
    private readonly Topology? _store;
    private readonly IReadOnlyList<ServiceProcess> _all;

    private ManagerGroup(Topology? store, IReadOnlyList<ServiceProcess> all) => (_store, _all) = (store, all);

    /// <summary>How many there are in each round.</summary>
    public static int Count { get; set; } = 1;

    /// <summary>Whether each has a store of its own.</summary>
    public static bool AreSeparate { get; set; }

    public ServiceProcess First => _all[0];

    /// <summary>Who can be asked: with separate stores only the first knows what it did.</summary>
    public IReadOnlyList<Uri> Addresses =>
        [.. _all.Take(AreSeparate ? 1 : _all.Count).Select(service => service.Address)];

    public static async Task<ManagerGroup> CreateAsync(Round round, IReadOnlyDictionary<string, object> options)
    {
        var store =
            Count > 1 && !AreSeparate
                ? await Topology.StartAsync(new TopologyOptions { Layout = new([-1]), SemiSync = false })
                : null;
        if (store is not null)
        {
            await store.Primary.ExecuteAsync(
                "CREATE DATABASE ham4db; CREATE USER store@'%' IDENTIFIED BY 'secret'; GRANT ALL ON ham4db.* TO store@'%'"
            );
            options = new Dictionary<string, object>(options)
            {
                ["Storage"] = $"mysql://store:secret@{store.Primary.Host}:{store.Primary.Port}/ham4db",
            };
        }

        return new ManagerGroup(store, [.. Enumerable.Range(0, Count).Select(_ => new ServiceProcess(round, options))]);
    }

    public Task StartAsync() => Task.WhenAll(_all.Select(service => service.StartAsync()));

    /// <summary>What they logged.</summary>
    public string ReadLog() => string.Join("\n=== another manager ===\n", _all.Select(service => service.ReadLog()));

    public async ValueTask DisposeAsync()
    {
        foreach (var service in _all)
        {
            await service.DisposeAsync();
        }
        if (_store is not null)
        {
            await _store.DisposeAsync();
        }
    }
}
