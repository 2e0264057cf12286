using Ham4Db.Core.Ports;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Tests.Fakes;

namespace Ham4Db.Functions.Tests.Recovery;

public sealed class SilenceWatchTests
{
    [Fact]
    public Task Two_missed_pings_in_a_row_end_the_work() =>
        Assert.ThrowsAsync<InstanceUnreachableException>(() => WorkDuringAsync([false, false]));

    [Fact]
    public async Task An_answer_between_two_missed_pings_lets_the_work_finish() =>
        Assert.Null(await Record.ExceptionAsync(() => WorkDuringAsync([false, true, false])));

    private static Task WorkDuringAsync(bool[] answers)
    {
        var fleet = new ScriptedFleet();
        var key = fleet.AddCluster("db")[1];
        var remaining = new Queue<bool>(answers);
        var work = new TaskCompletionSource();
        fleet.Pinging = _ =>
        {
            if (remaining.Count == 0)
            {
                work.TrySetResult();
            }

            var isAnswered = remaining.Count == 0 || remaining.Dequeue();
            fleet[key].PingTime = isAnswered ? TimeSpan.Zero : TimeSpan.MaxValue;
            return Task.CompletedTask;
        };
        return new SilenceWatch(fleet, key, TimeProvider.System).RunAsync(
            work.Task.WaitAsync,
            TestContext.Current.CancellationToken
        );
    }
}
