namespace Ham4Db.Functions.Fleet;

/// <summary>The global switch for all clusters' rounds: read every few seconds, not once for each of them. Who begins a recovery reads it anew.</summary>
public sealed class GlobalSwitchCache(FleetStore store, TimeProvider time)
{
    private static readonly TimeSpan Oldest = TimeSpan.FromSeconds(4);

    private (GlobalSwitch Value, long At)? _last;

    /// <summary>The switch as it was a moment ago.</summary>
    public async ValueTask<GlobalSwitch> ReadAsync(CancellationToken cancellationToken)
    {
        if (_last is { } last && time.GetElapsedTime(last.At) < Oldest)
        {
            return last.Value;
        }
        var value = await store.GlobalSwitch.GetAsync(cancellationToken);
        _last = (value, time.GetTimestamp());
        return value;
    }
}
