namespace Ham4Db.Functions.Fleet;

/// <summary>Logs the problems that every heartbeat repeats, each once in ten minutes.</summary>
internal sealed class AgentProblemLog(TimeProvider time, ILogger<AgentProblemLog> logger)
{
    private const int MaxPerPeriod = 100;
    private const int MaxLength = 600;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly HashSet<(string, string)> _logged = [];
    private long _periodStart = time.GetTimestamp();

    public void Write(string agent, string problem)
    {
        var (id, text) = (Clean(agent), Clean(problem));
        lock (_lock)
        {
            if (time.GetElapsedTime(_periodStart) >= Period)
            {
                _logged.Clear();
                _periodStart = time.GetTimestamp();
            }
            var isNew = _logged.Count < MaxPerPeriod && _logged.Add((id, text));
            if (isNew)
            {
                AgentLog.Problem(logger, id, text);
            }
        }
    }

    // A refused heartbeat can hold any text.
    private static string Clean(string text) => string.Concat(text.Where(c => !char.IsControl(c)).Take(MaxLength));
}
