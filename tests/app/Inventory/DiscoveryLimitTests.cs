using Ham4Db.Functions.Fleet;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Functions.Tests.Inventory;

public sealed class DiscoveryLimitTests
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task A_search_waits_until_others_have_ended_or_have_had_their_second(bool doOthersEnd)
    {
        var (time, answer, cancellation) = (
            new FakeTimeProvider(),
            new TaskCompletionSource(),
            TestContext.Current.CancellationToken
        );
        using var limit = new DiscoveryLimit(time);
        var others = Task.WhenAll(
            Enumerable.Range(0, DiscoveryLimit.AtOnce).Select(_ => limit.RunAsync(_ => answer.Task, cancellation))
        );
        var hasWaited = false;
        var next = limit.RunAsync(waited => Task.FromResult(hasWaited = waited), cancellation);
        Assert.False(next.IsCompleted);

        if (doOthersEnd)
        {
            answer.SetResult();
        }
        else
        {
            time.Advance(TimeSpan.FromSeconds(1));
        }

        await next.WaitAsync(TimeSpan.FromSeconds(30), cancellation);
        Assert.True(hasWaited);
        answer.TrySetResult();
        await others;
    }
}
