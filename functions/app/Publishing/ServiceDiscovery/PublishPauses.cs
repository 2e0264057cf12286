using System.Collections.Concurrent;

namespace Ham4Db.Functions.Publishing;

/// <summary>Keeps what fails from being tried each second: after each failure the pause doubles, up to a minute.</summary>
internal sealed class PublishPauses(TimeProvider time)
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, (DateTimeOffset Until, int Failures)> _paused = new(
        StringComparer.Ordinal
    );

    /// <summary>Whether it is not to be tried yet.</summary>
    public bool IsPaused(string name) =>
        _paused.TryGetValue(name, out var paused) && paused.Until > time.GetSteadyNow();

    /// <summary>It has failed.</summary>
    public void Fail(string name)
    {
        var failures = _paused.GetValueOrDefault(name).Failures + 1;
        _paused[name] = (time.GetSteadyNow() + BackOff.After(failures, First, Longest), failures);
    }

    /// <summary>It has succeeded.</summary>
    public void Succeed(string name) => _paused.TryRemove(name, out _);
}
