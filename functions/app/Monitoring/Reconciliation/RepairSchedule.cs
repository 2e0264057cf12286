using Ham4Db.Core.Reconciliation;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Says when a difference is to be repaired: ever more rarely for as long as it stays.</summary>
internal sealed class RepairSchedule(TimeProvider time)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);

    private Dictionary<(InstanceKey, DifferenceKind), (int Attempts, long Since)> _open = [];

    public bool IsEmpty => _open.Count == 0;

    /// <summary>Starts the clock for new differences, and forgets those that are gone.</summary>
    /// <param name="differences">The present differences.</param>
    /// <param name="isRepairing">A repair hides its difference while it runs, even if it then fails and is undone.</param>
    public void Keep(IReadOnlyList<Difference> differences, bool isRepairing)
    {
        if (differences.Count + _open.Count > 0)
        {
            _open = differences
                .Select(KeyOf)
                .Union(_open.Keys.Where(key => isRepairing && _open[key].Attempts > 0))
                .ToDictionary(key => key, key => _open.GetValueOrDefault(key, (0, time.GetTimestamp())));
        }
    }

    public bool IsNew(Difference difference) => _open[KeyOf(difference)].Attempts == 0;

    /// <summary>Whether the pause after the last attempt has passed, or <paramref name="delay"/> before the first.</summary>
    public bool IsDue(Difference difference, TimeSpan delay)
    {
        var (attempts, since) = _open[KeyOf(difference)];
        var pause = attempts == 0 ? delay : BackOff.After(attempts, FirstPause, LongestPause);
        return time.GetElapsedTime(since) >= pause;
    }

    public void NoteAttempt(Difference difference) =>
        _open[KeyOf(difference)] = (_open[KeyOf(difference)].Attempts + 1, time.GetTimestamp());

    private static (InstanceKey, DifferenceKind) KeyOf(Difference difference) => (difference.Instance, difference.Kind);
}
