using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests;

/// <summary>Waiting by the run's clock.</summary>
internal static class Waits
{
    public static Task UntilAsync(TimeSpan moment) =>
        Task.Delay(TimeSpan.FromTicks(Math.Max(0, (moment - RunClock.Now).Ticks)));

    /// <returns>Whether the condition came true within the limit.</returns>
    public static Task<bool> ForAsync(Func<bool> condition, TimeSpan limit) =>
        ForAsync(() => Task.FromResult(condition()), limit);

    /// <returns>Whether the condition came true within the limit.</returns>
    public static async Task<bool> ForAsync(Func<Task<bool>> condition, TimeSpan limit)
    {
        var end = RunClock.Now + limit;
        while (!await condition())
        {
            if (RunClock.Now > end)
            {
                return false;
            }
            await Task.Delay(200);
        }
        return true;
    }
}
