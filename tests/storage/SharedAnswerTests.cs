namespace Ham4Db.Storage.Tests;

/// <summary>Callers that share one question to the store.</summary>
public sealed class SharedAnswerTests
{
    private const int Callers = 8;
    private const int Questions = 10_000;

    [Fact]
    public async Task An_answer_is_never_older_than_its_question()
    {
        long clock = 0;
        var stale = 0;
        var shared = new SharedAnswer<long>(async () =>
        {
            var asked = Interlocked.Increment(ref clock);
            await Task.Yield();
            return asked;
        });

        await Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => Task.Run(AskRepeatedlyAsync)));

        Assert.Equal(0, stale);

        async Task AskRepeatedlyAsync()
        {
            for (var question = 0; question < Questions; question++)
            {
                var before = Interlocked.Read(ref clock);
                if (await shared.AskAsync() <= before)
                {
                    Interlocked.Increment(ref stale);
                }
            }
        }
    }
}
