namespace Ham4Db.Engines.Shared.Logging;

/// <summary>Keeps this process's latest log entries for <c>ham4db report</c>, because its account cannot read the journal.</summary>
internal sealed class RecentLog(TimeProvider time) : ILoggerProvider
{
    private const int MostCharacters = 400_000;
    private const int LongestEntry = 20_000;

    private readonly Lock _lock = new();
    private readonly Queue<string> _entries = new();
    private int _characters;

    /// <summary>The entries, oldest first, without these secrets.</summary>
    public string Read(IEnumerable<string> secrets)
    {
        lock (_lock)
        {
            return Hide(string.Concat(_entries), secrets);
        }
    }

    public static string Hide(string text, IEnumerable<string> secrets) =>
        secrets
            .Where(secret => secret.Length > 0)
            .OrderByDescending(secret => secret.Length)
            .Aggregate(text, (rest, secret) => rest.Replace(secret, "(hidden)", StringComparison.Ordinal));

    public ILogger CreateLogger(string categoryName) => new Writer(this, categoryName);

    public void Dispose() { }

    private void Add(string text)
    {
        // Cutting an entry could leave the first half of a secret, which nothing would recognize.
        var entry = $"{time.GetUtcNow():O} {(text.Length > LongestEntry ? "(an entry that is too long)" : text)}\n";
        lock (_lock)
        {
            _entries.Enqueue(entry);
            _characters += entry.Length;
            while (_characters > MostCharacters)
            {
                _characters -= _entries.Dequeue().Length;
            }
        }
    }

    private sealed class Writer(RecentLog log, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => log.Add($"{logLevel} {category}: {formatter(state, exception)} {exception}".TrimEnd());
    }
}
