using Ham4Db.Engines.PostgreSql.Tests.Support;

namespace Ham4Db.Engines.PostgreSql.Tests.Probing;

public sealed class LivenessTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_ended_connection_is_told_without_a_ping_and_is_no_death()
    {
        await using var lab = await EngineLab.StartAsync(new() { Layout = new([-1]) });
        List<Task> told = [];
        for (var i = 0; i < 200; i++)
        {
            Assert.True((await lab.Engine.PingAsync(lab.Key(0), Patience, Token)).IsAlive);
            told.Add(lab.Engine.WhenDisconnected(lab.Key(0)));
        }

        Assert.DoesNotContain(told, task => task.IsCompleted);
        await lab.Topology.Primary.ExecuteAsync(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'ham4db'",
            Token
        );
        await told[^1].WaitAsync(Patience, Token);
        Assert.True((await lab.Engine.PingAsync(lab.Key(0), Patience, Token)).IsAlive);
    }
}
