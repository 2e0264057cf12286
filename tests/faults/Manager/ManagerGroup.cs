using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>The managers of a round and their shared store, if they have one. Faults strike the first manager.</summary>
internal sealed class ManagerGroup : IAsyncDisposable
{
    private readonly Topology? _store;
    private IReadOnlyList<RecoveryReport> _remembered = [];

    private ManagerGroup(Topology? store, IReadOnlyList<ServiceProcess> all)
    {
        _store = store;
        All = all;
    }

    public IReadOnlyList<ServiceProcess> All { get; }

    public ServiceProcess First => All[0];

    public DatabaseServer? Store => _store?.Primary;

    public static async Task<ManagerGroup> CreateAsync(Round round, LabNetwork network, IReadOnlyList<LabFleet> fleets)
    {
        var options = fleets.SelectMany(fleet => fleet.ManagerOptions).DistinctBy(option => option.Key).ToDictionary();
        options["DiscoverySeeds"] = fleets.SelectMany(fleet => fleet.Seeds).ToArray();
        Topology? store = null;
        if (round.Placement.Store is not null)
        {
            store = await Topology.StartAsync(
                new TopologyOptions
                {
                    Layout = new([-1]),
                    SemiSync = false,
                    Hosts = [network[Addresses.Store]],
                }
            );
            await store.Primary.ExecuteAsync(
                "CREATE DATABASE ham4db; CREATE USER store@'%' IDENTIFIED BY 'secret'; GRANT ALL ON ham4db.* TO store@'%'"
            );
            options["Storage"] = $"mysql://store:secret@{store.Primary.Host}:{store.Primary.Port}/ham4db";
        }
        var hosts = round.Placement.Managers.Select((_, index) => network[Addresses.Manager(index)]);
        return new ManagerGroup(store, [.. hosts.Select(host => new ServiceProcess(round, host, options))]);
    }

    public Task StartAsync() => Task.WhenAll(All.Select(service => service.StartAsync()));

    /// <summary>The manager that probes the only cluster.</summary>
    public async Task<ServiceProcess> FindInChargeAsync()
    {
        foreach (var manager in All)
        {
            if (await manager.Api.GetAsync("work") is not { } work)
            {
                continue;
            }

            var prober = work.GetProperty("probers")[0].GetProperty("process");
            if (prober.ValueEquals(work.GetProperty("process").GetString()))
            {
                return manager;
            }
        }
        throw new InvalidOperationException("No manager is in charge.");
    }

    /// <summary>The recoveries that any manager reports.</summary>
    public async Task<IReadOnlyList<RecoveryReport>> ReadRecoveriesAsync()
    {
        List<RecoveryReport> reports = [.. _remembered];
        foreach (var manager in All)
        {
            if (await manager.Api.GetAsync("recoveries") is { } recoveries)
            {
                reports.AddRange(recoveries.EnumerateArray().Reverse().Select(RecoveryReport.Of));
            }
        }
        return [.. reports.Distinct()];
    }

    /// <summary>Keeps what is reported now, before a restore erases it.</summary>
    public async Task RememberRecoveriesAsync() => _remembered = await ReadRecoveriesAsync();

    /// <summary>What they logged.</summary>
    public string ReadLog() =>
        string.Join('\n', All.Select(service => $"=== manager {service.Host} ===\n{service.ReadLog()}"));

    public async ValueTask DisposeAsync()
    {
        foreach (var service in All)
        {
            await service.DisposeAsync();
        }
        if (_store is not null)
        {
            await _store.DisposeAsync();
        }
    }
}
