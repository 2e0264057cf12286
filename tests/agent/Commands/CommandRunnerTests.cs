using Ham4Db.Agent.Commands;

namespace Ham4Db.Agent.Tests.Commands;

public sealed class CommandRunnerTests
{
    // Its end is told by another thread, which may be quicker than the one that asks: hence many, at once.
    [Fact]
    public async Task A_program_that_has_ended_before_it_is_waited_for_is_not_waited_for_until_its_limit()
    {
        var command = new Command("true", [], TimeSpan.FromSeconds(30))
        {
            OnProcess = pid => SpinWait.SpinUntil(() => !Directory.Exists($"/proc/{pid}"), TimeSpan.FromSeconds(1)),
        };
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = 4,
            CancellationToken = TestContext.Current.CancellationToken,
        };
        await Parallel.ForAsync(0, 3000, options, async (_, cancellationToken) =>
            Assert.Equal(
                new CommandResult(0, "", "", TimedOut: false),
                await new CommandRunner().RunAsync(command, cancellationToken)
            )
        );
    }
}
