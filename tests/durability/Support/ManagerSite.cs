using Ham4Db.Functions.Managers;
using Ham4Db.Functions.Managers.Leases;

namespace Ham4Db.Durability.Tests.Support;

/// <content>Two managers that share the fleet: one probes the cluster, the other stands by.</content>
public sealed partial class Rig
{
    private ManagerProcess? _standby;
    private int _started = 2;

    /// <summary>Whether another manager goes on where one is killed.</summary>
    public bool HasStandby => _standby is not null;

    /// <summary>Waits until the fleet is shared out, and makes <see cref="Manager"/> the one that probes the cluster.</summary>
    public async Task FindManagerInChargeAsync()
    {
        if (_standby is null) return;
        var shard = Enumerable.Range(0, ThisManager.Shards).Single(index => new Shard(index, ThisManager.Shards).Has(ClusterId));
        await UntilAsync("both managers have their share", async () =>
        {
            var owners = (await Store.ShardLeases.ListAsync(ThisManager.Shards, CancellationToken.None)).Select(row => row.Lease.Owner).ToList();
            if (owners.Count != ThisManager.Shards || new[] { Manager, _standby }.Any(manager => owners.Count(owner => owner == manager.Name) != ThisManager.Shards / 2)) return false;
            if (owners[shard] != Manager.Name) (Manager, _standby) = (_standby, Manager);
            return true;
        });
    }

    private async Task GoOnWithStandbyAsync()
    {
        _mayDie = false;
        Deaths++;
        await Manager.DisposeAsync();
        _lastWords = string.Join('\n', Manager.Lines.TakeLast(25));
        Manager = _standby!;
        _standby = ManagerProcess.Start(OptionsOf($"manager-{++_started}"), shares: true);
    }
}
