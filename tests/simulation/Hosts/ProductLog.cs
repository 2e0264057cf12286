using Microsoft.Extensions.Logging;

namespace Ham4Db.Simulator.Hosts;

/// <summary>Adds the log of a manager or an agent to a verbose transcript.</summary>
internal sealed class ProductLog(World world, SimProcess process) : ILoggerFactory, ILogger
{
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Ham4Db", StringComparison.OrdinalIgnoreCase)
            ? this
            : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => world.IsVerbose && logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (IsEnabled(logLevel))
        {
            var cause = exception is null ? "" : $" ({exception.GetType().Name}: {exception.Message})";
            world.Transcript.Add((world.Now, $"    {process.Name} logs: {formatter(state, exception)}{cause}"));
        }
    }

    public void Dispose() { }
}
