using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Whether automatic recovery is disabled for all clusters.</summary>
public sealed class GlobalSwitchRepository(ITableStore store)
{
    private const string GlobalRow = "global";

    private static readonly GlobalSwitch NeverTurned = new(AreRecoveriesDisabled: false, "", DateTimeOffset.MinValue);

    private readonly TypedTable<GlobalSwitch> _switches = new(store, FleetTables.Switches);
    private readonly Lock _lock = new();
    private GlobalSwitch _latest = NeverTurned;

    /// <summary>The global switch. Recoveries stay disabled if the store is restored to an earlier time meanwhile.</summary>
    public async Task<GlobalSwitch> GetAsync(CancellationToken cancellationToken)
    {
        var row = await _switches.FindRowAsync(GlobalRow, cancellationToken);
        var stored = row?.Value ?? NeverTurned;
        var latest = Remember(stored);
        if (stored.AreRecoveriesDisabled || !latest.AreRecoveriesDisabled)
        {
            return stored;
        }

        await _switches.TrySaveAsync(GlobalRow, latest, row?.Version, cancellationToken);
        return latest;
    }

    /// <summary>Turns the global switch.</summary>
    public async Task SaveAsync(GlobalSwitch value, CancellationToken cancellationToken)
    {
        await _switches.UpsertAsync(GlobalRow, value, cancellationToken);
        Remember(value);
    }

    /// <summary>Turns the global switch unless somebody else did.</summary>
    /// <param name="value">Its new state.</param>
    /// <param name="instead">Only in the place of this state.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Whether it was turned.</returns>
    public async Task<bool> TrySaveAsync(GlobalSwitch value, GlobalSwitch instead, CancellationToken cancellationToken)
    {
        var row = await _switches.FindRowAsync(GlobalRow, cancellationToken);
        return (row?.Value ?? NeverTurned) == instead
            && await _switches.TrySaveAsync(GlobalRow, value, row?.Version, cancellationToken) is not null;
    }

    private GlobalSwitch Remember(GlobalSwitch seen)
    {
        lock (_lock)
        {
            _latest = seen.At >= _latest.At ? seen : _latest;
            return _latest;
        }
    }
}
