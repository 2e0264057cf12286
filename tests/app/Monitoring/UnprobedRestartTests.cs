using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Monitoring;

namespace Ham4Db.Functions.Tests.Monitoring;

public sealed class UnprobedRestartTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    private static readonly Dictionary<string, LivenessOutcome> Answers = new()
    {
        ["writable"] = new(true, true, null),
        ["read-only"] = new(true, false, null),
        ["silent"] = new(false, null, new(ProbeFailureKind.Timeout, "")),
        ["refused"] = new(false, null, new(ProbeFailureKind.Refused, "")),
        ["shutdown"] = new(false, null, new(ProbeFailureKind.Refused, "") { IsRestarting = true }),
    };

    [Theory]
    [InlineData("writable refused", false, false)]
    [InlineData("writable silent", false, false)]
    [InlineData("refused writable silent", true, true)]
    [InlineData("refused writable refused", true, true)]
    [InlineData("refused writable probe silent", false, false)]
    [InlineData("refused read-only silent", false, false)]
    [InlineData("refused silent", true, true)]
    [InlineData("shutdown refused silent", true, false)]
    [InlineData("shutdown writable silent", true, true)]
    public void Settings_are_known_only_for_the_process_that_was_probed(
        string events,
        bool isPossible,
        bool isSuspected
    )
    {
        var restart = Observe(DatabaseEngine.MySql, events);

        Assert.Equal((isPossible, isSuspected), (restart.IsPossible, restart.IsSuspected));
    }

    [Fact]
    public void PostgreSQL_keeps_its_settings_across_a_restart() =>
        Assert.False(Observe(DatabaseEngine.PostgreSql, "refused writable silent").IsPossible);

    private static UnprobedRestart Observe(DatabaseEngine engine, string events)
    {
        var snapshot = new InstanceSnapshot { Key = new(engine, "db1", 3306), SeenAt = Now };
        var instance = new InstanceProbeState(new ClusterMember { Snapshot = snapshot }, share: 0);
        foreach (var name in events.Split(' '))
        {
            if (name == "probe")
            {
                instance.Record(instance.Member, succeeded: true, Now, TimeSpan.FromSeconds(5), TimeSpan.MaxValue);
            }
            else
            {
                instance.NotePing(Answers[name], Now);
            }
        }

        return instance.Restart;
    }
}
