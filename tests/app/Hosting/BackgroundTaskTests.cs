using System.Collections.Concurrent;
using Ham4Db.Functions.Records;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Functions.Tests.Hosting;

public sealed class BackgroundTaskTests
{
    private readonly Recorder _log = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public void A_fault_is_logged_and_a_cancellation_is_not()
    {
        var background = new BackgroundTasks(TimeProvider.System, _log);
        background.Track(Task.FromException(new IOException()), "first");
        background.Observe(Task.FromCanceled(new CancellationToken(canceled: true)), "second");
        Assert.Equal("A background task of first failed", Assert.Single(_log.Lines));
    }

    [Fact]
    public void Loops_and_finished_tasks_do_not_delay_a_shutdown()
    {
        var background = new BackgroundTasks(TimeProvider.System, _log);
        background.Observe(new TaskCompletionSource().Task);
        background.Track(Task.CompletedTask);
        Assert.True(background.StoppedAsync(Cancellation).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_shutdown_waits_for_tracked_tasks_and_abandons_one_that_hangs()
    {
        var background = new BackgroundTasks(TimeProvider.System, _log);
        var finishing = new TaskCompletionSource();
        background.Track(finishing.Task, "first");
        var stopping = background.StoppedAsync(Cancellation);
        background.Track(new TaskCompletionSource().Task, "second");
        finishing.SetResult();
        await stopping.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
        Assert.Equal("A background task of second did not finish before the shutdown", Assert.Single(_log.Lines));
    }

    private sealed class Recorder : ILogger<BackgroundTasks>
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => Lines.Enqueue(formatter(state, exception));
    }
}
