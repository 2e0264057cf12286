using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Faults;

/// <summary>Records the faults of a round for the judge and the story.</summary>
internal sealed class StrikeLog(Story story)
{
    private readonly List<Strike> _strikes = [];

    /// <summary>In their order.</summary>
    public IReadOnlyList<Strike> All => _strikes;

    public Strike Add(Strike strike, string what)
    {
        _strikes.Add(strike);
        var hosts = strike.Cut is null ? strike.Host : string.Join(' ', strike.Cut.Inside);
        story.Tell(strike.At, $"FAULT {what} ({hosts})");
        return strike;
    }

    public void End(Strike strike)
    {
        strike.BackAt = RunClock.Now;
        story.Tell($"OVER {strike.Kind} {strike.Host}");
    }
}
