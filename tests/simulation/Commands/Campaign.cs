using System.Collections.Concurrent;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Commands;

/// <summary>Plays many scenarios on several workers.</summary>
internal sealed class Campaign(int jobs, Detail detail = Detail.None)
{
    private readonly Lock _gate = new();
    private bool _isStopped;

    public TimeSpan ProcessorTime { get; private set; }

    /// <summary>Begins no further round.</summary>
    public void Stop() => _isStopped = true;

    /// <param name="progress">Is told of each result, one at a time and in the order in which the rounds end.</param>
    /// <returns>The results in the order of the scenarios.</returns>
    public List<RoundResult> Play(IEnumerable<Scenario> scenarios, Action<RoundResult>? progress = null)
    {
        SortedList<int, RoundResult> results = [];
        var queue = new ConcurrentQueue<(int Index, Scenario Scenario)>(scenarios.Index());
        var threads = Enumerable.Range(0, Math.Min(jobs, queue.Count)).Select(_ => new Thread(Work)).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        return [.. results.Values];

        void Work()
        {
            using var player = new Player();
            while (!_isStopped && queue.TryDequeue(out var next))
            {
                var usedBefore = player.ProcessorTime;
                var result = player.Play(next.Scenario, detail);
                lock (_gate)
                {
                    ProcessorTime += player.ProcessorTime - usedBefore;
                    results.Add(next.Index, result);
                    progress?.Invoke(result);
                }
            }
        }
    }
}
