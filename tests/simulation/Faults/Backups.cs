using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Faults;

/// <summary>Takes the backups that a round's faults will restore.</summary>
internal sealed class Backups
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1.5);

    private readonly World _world;
    private readonly Dictionary<object, List<Backup>> _taken = [];

    public Backups(Site site, IReadOnlyList<Fault> faults)
    {
        _world = site.World;
        if (faults.Any(fault => fault.Kind == FaultKind.RestoreServer))
        {
            _world.Servers.ForEach(server => Repeat(server, server.TakeBackup));
        }

        if (faults.Any(fault => fault.Kind == FaultKind.RestoreStore))
        {
            var tables = StoreOf(site);
            Repeat(tables, () => new(_world.Now, tables.TakeBackup()));
        }
    }

    public static Tables StoreOf(Site site) => site.Store?.Tables ?? site.Managers[0].Tables;

    /// <summary>Restores a backup that is between one and ten seconds old, or else the oldest.</summary>
    public void Restore(object owner, Fault fault)
    {
        var latest = _world.Now - TimeSpan.FromSeconds(1 + (fault.Variant % 10));
        var taken = _taken[owner];
        (taken.FindLast(backup => backup.TakenAt <= latest) ?? taken[0]).Restore();
    }

    private void Repeat(object owner, Func<Backup> take)
    {
        List<Backup> taken = [take()];
        _taken[owner] = taken;
        _world.Scheduler.Nature.Every(Interval, () => taken.Add(take()));
    }
}
