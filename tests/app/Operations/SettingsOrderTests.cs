using Ham4Db.Functions.Records;
using Ham4Db.Functions.Work;

namespace Ham4Db.Functions.Tests.Operations;

/// <summary>The order in which <c>ham4db set</c> changes and restarts servers.</summary>
public sealed class SettingsOrderTests
{
    private static readonly string[] Replicas = ["db2", "db3"];
    private static readonly string[] Servers = ["db1", .. Replicas];

    [Fact]
    public void No_other_server_has_a_setting_before_one_replica_has_started_with_it() =>
        Assert.Equal(
            "Apply db2, Restart db2, Apply db3 db1, Restart db3 db1",
            Show(SettingsOrder.ReplicaFirst(Replicas, "db1", restarting: Servers))
        );

    [Fact]
    public void A_lower_limit_reaches_the_primary_first() =>
        Assert.Equal(
            "Apply db1, RestartInPlace db1, Apply db2 db3, Restart db2 db3",
            Show(SettingsOrder.PrimaryFirst(Replicas, "db1", restarting: Servers))
        );

    [Theory]
    [InlineData(1, "RollBack db2")]
    [InlineData(2, "RollBack db2, Start db2")]
    [InlineData(4, "RollBack db2 db3 db1, Start db3 db1")]
    public void A_rollback_covers_the_step_that_has_failed(int begun, string expected)
    {
        var steps = SettingsOrder.ReplicaFirst(Replicas, "db1", restarting: Servers);

        Assert.Equal(expected, Show(SettingsOrder.RollBack([.. steps.Take(begun)])));
    }

    [Fact]
    public void A_repeated_edit_gives_the_same_settings()
    {
        var edit = SettingsEdit.Of([new("Work-Mem", "8MB")], ["jit"], ["host  all all all reject"], []);
        var present = new ServerChoices(3, new Dictionary<string, string> { ["jit"] = "off" }, []);

        var once = edit.ApplyTo(present);

        Assert.Equal(new Dictionary<string, string> { ["work_mem"] = "8MB" }, once.Values);
        Assert.Equal(["host all all all reject"], once.AccessRules);
        Assert.True(HostChoices.AreSame(once, edit.ApplyTo(once)));
    }

    [Fact]
    public void A_setting_cannot_be_both_set_and_unset() =>
        Assert.Throws<OperationException>(() => SettingsEdit.Of([new("jit", "on")], ["JIT"], [], []));

    private static string Show(List<SettingsStep> steps) =>
        string.Join(", ", steps.Select(step => $"{step.Kind} {string.Join(' ', step.Hosts)}"));
}
