using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Fleet;

/// <summary>Measures <see cref="OwnDelay"/>. Its timer ends on the thread pool, and so waits in line with every response.</summary>
internal sealed class DelayMeter(OwnDelay delay, TimeProvider time) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var began = time.GetTimestamp();
            await Task.Delay(OwnDelay.Period, time, stoppingToken);
            delay.Note(time.GetElapsedTime(began) - OwnDelay.Period);
        }
    }
}
