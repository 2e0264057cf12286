using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Reporting;

/// <summary>What happened in a round, in seconds since it began; for whoever reads why it failed.</summary>
internal sealed class Story
{
    private readonly Lock _lock = new();
    private readonly List<(TimeSpan At, string Text)> _lines = [];

    public void Tell(string text) => Tell(RunClock.Now, text);

    public void Tell(TimeSpan at, string text)
    {
        lock (_lock)
        {
            _lines.Add((at, text));
        }
    }

    public override string ToString()
    {
        lock (_lock)
        {
            // The time of day leads to the same moment in the product's log.
            var lines = _lines
                .OrderBy(line => line.At)
                .Select(line => $"{line.At.TotalSeconds, 8:0.000} {RunClock.ToUtc(line.At):HH:mm:ss.f}  {line.Text}");
            return string.Join('\n', lines);
        }
    }
}
