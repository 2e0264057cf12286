using Ham4Db.Storage;

namespace Ham4Db.Functions.Fleet;

/// <summary>Whether automatic recovery is disabled for all clusters.</summary>
public sealed class GlobalSwitchRepository(ITableStore store)
{
    private const string GlobalRow = "global";

    private static readonly GlobalSwitch NeverTurned = new(AreRecoveriesDisabled: false, "", DateTimeOffset.MinValue);

    private readonly TypedTable<GlobalSwitch> _switches = new(store, FleetTables.Switches);

    /// <summary>The global switch.</summary>
    public async Task<GlobalSwitch> GetAsync(CancellationToken cancellationToken) =>
        await _switches.FindAsync(GlobalRow, cancellationToken) ?? NeverTurned;

    /// <summary>Turns the global switch.</summary>
    public Task SaveAsync(GlobalSwitch value, CancellationToken cancellationToken) =>
        _switches.UpsertAsync(GlobalRow, value, cancellationToken);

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
}
