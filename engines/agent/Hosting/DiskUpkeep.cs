using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.Hosting;

/// <summary>Keeps the files of an agent that runs for years from growing without a bound.</summary>
internal sealed class DiskUpkeep(
    KeptData kept,
    RebuildJournal journal,
    OperationDesk desk,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private int _trimmedAt;
    private string _problem = "";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                Run();
                _problem = "";
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
            {
                if (_problem != e.Message)
                {
                    Log.UpkeepFailed(logger, e.Message);
                }
                _problem = e.Message;
            }
        }
    }

    private void Run()
    {
        if (desk.Ended != _trimmedAt)
        {
            _trimmedAt = desk.Ended;
            desk.Trim();
            journal.Trim();
        }

        foreach (var folder in kept.DeleteExpired())
        {
            Log.KeptDataDeleted(logger, folder);
        }
    }
}
