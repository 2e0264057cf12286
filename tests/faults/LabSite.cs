using System.Text.Json;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Servers;

namespace Ham4Db.Faults.Tests;

/// <summary>The network, the servers and the managers of a round.</summary>
internal sealed class LabSite(LabNetwork network) : IAsyncDisposable
{
    private static readonly TimeSpan FoundWithin = TimeSpan.FromSeconds(120);
    private readonly List<LabFleet> _fleets = [];
    private ManagerGroup? _managers;

    public LabNetwork Network => network;

    /// <summary>The main cluster, then its neighbors.</summary>
    public IReadOnlyList<LabFleet> Fleets => _fleets;

    public ManagerGroup Managers => _managers ?? throw new InvalidOperationException("The site has not started.");

    public string Log => _managers?.ReadLog() + string.Concat(_fleets.Select(fleet => fleet.ReadAgentLogs()));

    /// <returns>Whether every manager has found every server.</returns>
    public async Task<bool> StartAsync(Round round)
    {
        for (var cluster = 0; cluster <= round.Placement.Neighbors; cluster++)
        {
            var own = cluster == 0 ? round : round.OfNeighbor();
            var hosts = own.SourceOf.Select((_, index) => network[Addresses.Server(cluster, index)]).ToList();
            _fleets.Add(await LabFleet.StartAsync(own, hosts));
        }
        _managers = await ManagerGroup.CreateAsync(round, network, _fleets);
        await _managers.StartAsync();
        await _fleets[0].StartAgentsAsync([.. _managers.All.Select(manager => manager.Address)]);
        var isFound = await Waits.ForAsync(IsFoundAsync, FoundWithin);
        return isFound && await Waits.ForAsync(() => !round.ExpectsSelfFencing || HasAllWitnesses(round), FoundWithin);
    }

    public async ValueTask DisposeAsync()
    {
        if (_managers is not null)
        {
            await _managers.DisposeAsync();
        }
        foreach (var fleet in _fleets)
        {
            await fleet.DisposeAsync();
        }
        network.Dispose();
    }

    private bool HasAllWitnesses(Round round)
    {
        var file = Path.Combine(_fleets[0].Servers[0].DataFolder, "..", "agent", "lease.json");
        using var lease = File.Exists(file) ? JsonDocument.Parse(File.ReadAllText(file)) : null;
        return lease?.RootElement.GetProperty("Witnesses").GetArrayLength()
            == round.SourceOf.Count(source => source == 0);
    }

    private async Task<bool> IsFoundAsync()
    {
        // A manager ends if its store is slow to answer at its start; a service manager would start it again.
        await Managers.StartAsync();
        var answers = await Task.WhenAll(
            Managers.All.SelectMany(manager => _fleets.Select(fleet => KnowsAsync(manager, fleet)))
        );
        return answers.All(knows => knows);
    }

    private static async Task<bool> KnowsAsync(ServiceProcess manager, LabFleet fleet)
    {
        var detail = await manager.Api.FindClusterAsync(fleet.Servers[0].Address);
        return detail?.Child("cluster") is { } cluster
            && cluster.GetProperty("instances").GetInt32() == fleet.Servers.Count
            && cluster.Host("primary") == fleet.Servers[0].Host
            && cluster.GetProperty("outlook").ValueKind != JsonValueKind.Null;
    }
}
