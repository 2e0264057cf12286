using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

// Decisions about single servers: downtimes, maintenance, promotion rules and addresses.
public sealed partial class ClusterEntity
{
    /// <summary>Begins or replaces a downtime.</summary>
    /// <returns>False when another runs than the one that it was to replace.</returns>
    public Task<bool> BeginDowntime(BeginDowntime begin) =>
        ApplyAsync(state => InstanceTransitions.BeginDowntime(state, begin));

    /// <summary>Ends a downtime.</summary>
    public Task<EndedDowntime> EndDowntime(EndDowntime end) =>
        ApplyAsync(state => InstanceTransitions.EndDowntime(state, end));

    /// <summary>Ends the downtimes of instances that were left behind and are well again, and renews those of the others where they last until then.</summary>
    public async Task SettleLost(IReadOnlyList<InstanceKey> well) =>
        await DecideAsync(state => LostInstances.Settle(state, well, options, Now));

    /// <summary>Registers a promotion rule.</summary>
    public async Task RegisterPromotionRule(RegisterPromotionRule register) =>
        await DecideAsync(state => InstanceTransitions.RegisterPromotionRule(state, register));

    /// <summary>Begins a maintenance unless one runs.</summary>
    /// <returns>The one that runs: the given one with its number, or another's.</returns>
    public async Task<MaintenanceRecord> BeginMaintenance(MaintenanceRecord begin)
    {
        var row = FleetTables.RowKey(begin.Key);
        var decided = await DecideAsync(async state =>
        {
            if (state.Maintenance.TryGetValue(row, out var running) && running.IsActive(Now))
            {
                return state;
            }
            var numbered = await store.Maintenance.AddAsync(begin, CancellationToken.None);
            return state with
            {
                Maintenance = new Dictionary<string, MaintenanceRecord>(state.Maintenance) { [row] = numbered },
            };
        });
        return decided.Maintenance[row];
    }

    /// <summary>Ends the maintenance of an instance.</summary>
    /// <returns>Whether one ran.</returns>
    public async Task<bool> EndMaintenance(InstanceKey key)
    {
        var row = FleetTables.RowKey(key);
        var ended = false;
        await DecideAsync(async state =>
        {
            ended = state.Maintenance.TryGetValue(row, out var running) && running.IsActive(Now);
            if (running is null)
            {
                return state;
            }
            await store.Maintenance.RemoveAsync(running.Id, CancellationToken.None);
            return state with { Maintenance = state.Maintenance.Where(m => m.Key != row).ToDictionary() };
        });
        return ended;
    }

    /// <summary>Removes downtimes, maintenance and promotion rules that have run out.</summary>
    public async Task Expire() =>
        await DecideAsync(async state =>
        {
            var now = Now;
            if (!Expiry.IsDue(state, now))
            {
                return state;
            }
            foreach (var over in state.Maintenance.Values.Where(m => !m.IsActive(now)))
            {
                await store.Maintenance.RemoveAsync(over.Id, CancellationToken.None);
            }
            return Expiry.Apply(state, now);
        });

    /// <summary>Says under which host replicas are to find an instance.</summary>
    /// <returns>Whether there was a host before.</returns>
    public Task<bool> RegisterVirtualName(RegisterVirtualName register) =>
        ApplyAsync(state => InstanceTransitions.RegisterVirtualName(state, register));

    /// <summary>Takes the decisions about a server along to its new address. Run twice, there is nothing left to take.</summary>
    /// <returns>False while a recovery or an operation runs, which knows the server by its old address.</returns>
    public async Task<bool> MoveInstance(MoveInstance move)
    {
        var decided = await DecideAsync(state => IsQuiet(state) ? InstanceTransitions.Move(state, move) : state);
        return IsQuiet(decided);

        static bool IsQuiet(ClusterState state) => state is { ActiveRecovery: null, ActiveOperation: null };
    }
}
