using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Reporting;

/// <summary>What happened in a round, as it happened; for whoever reads why it failed.</summary>
internal sealed class Story
{
    private readonly Lock _lock = new();
    private readonly List<(TimeSpan At, string Text)> _lines = [];
    private readonly TimeSpan _start = RunClock.Now;

    /// <summary>Seconds since the round began, as in the lines.</summary>
    public string Time(TimeSpan at) => $"{(at - _start).TotalSeconds:0.000}";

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
            return string.Join(
                '\n',
                _lines.OrderBy(line => line.At).Select(line => $"{Time(line.At), 9}  {line.Text}")
            );
        }
    }
}
