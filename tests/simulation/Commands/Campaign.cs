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
    public List<RoundResult> Play(IEnumerable<Scenario> scenarios, Action<RoundResult>? progress = null)
    {
        List<RoundResult> results = [];
        var queue = new ConcurrentQueue<Scenario>(scenarios);
        var threads = Enumerable.Range(0, Math.Min(jobs, queue.Count)).Select(_ => new Thread(Work)).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        return [.. results.OrderBy(result => result.Seed)];

        void Work()
        {
            using var player = new Player();
            while (!_isStopped && queue.TryDequeue(out var scenario))
            {
                var usedBefore = player.ProcessorTime;
                var result = player.Play(scenario, detail);
                lock (_gate)
                {
                    ProcessorTime += player.ProcessorTime - usedBefore;
                    results.Add(result);
                    progress?.Invoke(result);
                }
            }
        }
    }
}
