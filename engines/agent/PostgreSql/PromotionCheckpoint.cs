using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>
/// Completes the checkpoint that follows a promotion. PostgreSQL spreads it over minutes, and until its end the control
/// file has the old timeline, which makes pgBackRest refuse a backup.
/// </summary>
internal sealed class PromotionCheckpoint(
    AgentOptions options,
    DatabasePrograms programs,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The standbys and the applications reconnect first.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(3);

    private readonly PostgreSqlServer _server = new(options, programs);

    private bool IsStandby => File.Exists(StandbyFence.PathIn(programs.DataFolder));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var wasStandby = false;
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var isStandby = IsStandby;
            if (wasStandby && !isStandby)
            {
                await Task.Delay(Delay, time, stoppingToken);
                await TryCheckpointAsync(stoppingToken);
            }

            wasStandby = isStandby;
        }
    }

    private async Task TryCheckpointAsync(CancellationToken cancellationToken)
    {
        try
        {
            // A rebuild or a restore removes the file too.
            if (!IsStandby && _server.IsRunning)
            {
                await _server.SqlAsync("CHECKPOINT", cancellationToken);
            }
        }
        catch (Exception exception)
            when (exception is ActionFailedException or IOException or UnauthorizedAccessException)
        {
            Log.NoCheckpoint(logger, exception.Message);
        }
    }
}
