using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>What people decide about single instances. Pure.</summary>
internal static class InstanceTransitions
{
    /// <summary>Begins or replaces a downtime, unless another runs than the one that it was to replace.</summary>
    public static (ClusterState State, bool IsBegun) BeginDowntime(ClusterState state, BeginDowntime begin)
    {
        var row = FleetTables.RowKey(begin.Key);
        var running = state.Downtimes.GetValueOrDefault(row);
        if (begin.IsConditional && running != begin.Instead && running != begin.Downtime)
        {
            return (state, false);
        }
        return (
            state with
            {
                Downtimes = new Dictionary<string, Downtime>(state.Downtimes) { [row] = begin.Downtime },
            },
            true
        );
    }

    /// <summary>Ends a downtime, unless another runs than the one that was meant.</summary>
    public static (ClusterState State, EndedDowntime Result) EndDowntime(ClusterState state, EndDowntime end)
    {
        var downtimes = new Dictionary<string, Downtime>(state.Downtimes);
        var runs = downtimes.Remove(FleetTables.RowKey(end.Key), out var running);
        if (end.IsConditional && running != end.Meant)
        {
            return (state, EndedDowntime.Changed);
        }
        return runs ? (state with { Downtimes = downtimes }, EndedDowntime.Ended) : (state, EndedDowntime.None);
    }

    /// <summary>Sets a promotion rule.</summary>
    public static ClusterState RegisterPromotionRule(ClusterState state, RegisterPromotionRule register) =>
        state with
        {
            PromotionRules = new Dictionary<string, RegisteredPromotionRule>(state.PromotionRules)
            {
                [FleetTables.RowKey(register.Key)] = register.Rule,
            },
        };

    /// <summary>Sets the host under which replicas find an instance; an empty one removes it.</summary>
    public static (ClusterState State, bool HadOne) RegisterVirtualName(
        ClusterState state,
        RegisterVirtualName register
    )
    {
        var names = new Dictionary<string, string>(state.VirtualNames);
        var hadOne = names.Remove(FleetTables.RowKey(register.Key));
        if (register.Host.Length > 0)
        {
            names[FleetTables.RowKey(register.Key)] = register.Host;
        }
        return (state with { VirtualNames = names }, hadOne);
    }

    /// <summary>Takes the decisions about a server along to its new address.</summary>
    public static ClusterState Move(ClusterState state, MoveInstance move)
    {
        var (from, to) = (FleetTables.RowKey(move.From), FleetTables.RowKey(move.To));
        var placed = state.Desired.Placement?.Servers.FirstOrDefault(server => server.Key == move.From);
        var isKnown =
            placed is not null
            || state.Downtimes.ContainsKey(from)
            || state.Maintenance.ContainsKey(from)
            || state.PromotionRules.ContainsKey(from)
            || state.VirtualNames.ContainsKey(from)
            || state.Demoted.Any(d => d.Key == move.From)
            || state.Detections.Any(d => d.Instance == move.From);
        if (!isKnown)
        {
            return state;
        }
        return state with
        {
            Desired = placed is null ? state.Desired : MovePlacement(state.Desired, placed, move.To),
            Downtimes = Rekey(state.Downtimes),
            Maintenance = Rekey(state.Maintenance),
            PromotionRules = Rekey(state.PromotionRules),
            VirtualNames = Rekey(state.VirtualNames),
            Demoted = [.. state.Demoted.Select(d => d.Key == move.From ? d with { Key = move.To } : d)],
            Detections = [.. state.Detections.Where(d => d.Instance != move.From)],
        };

        // What was decided about the new address meanwhile is newer.
        Dictionary<string, T> Rekey<T>(IReadOnlyDictionary<string, T> decisions)
        {
            var rekeyed = new Dictionary<string, T>(decisions);
            if (rekeyed.Remove(from, out var decision))
            {
                rekeyed.TryAdd(to, decision);
            }
            return rekeyed;
        }
    }

    private static DesiredState MovePlacement(DesiredState desired, ServerPlacement placed, InstanceKey to)
    {
        var rest = desired.Placement! with { Servers = [.. desired.Placement.Servers.Except([placed])] };
        return desired with { Revision = desired.Revision + 1, Placement = rest.With(placed with { Key = to }) };
    }
}
