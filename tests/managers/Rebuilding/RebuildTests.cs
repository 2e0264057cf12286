using Ham4Db.Topologies;

namespace Ham4Db.Managers.Tests.Rebuilding;

public sealed class RebuildTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, LongData("mariadb"), InlineData("mysql"), InlineData("postgresql")]
    public async Task A_diverged_primary_is_saved_and_rebuilt_and_a_server_is_added(string engine)
    {
        SkipIfLong(engine == "mysql");
        await using var lab = await RebuildLab.StartAsync(engine);
        await lab.DivergeAsync();
        await lab.AssertFailsAsync("is the primary", "rebuild", lab.Address(lab.Primary), "--confirm");
        await lab.AssertFailsAsync("holds data", "rebuild", lab.Address(0));

        var output = await UnderWritesAsync(lab, lab.Manager.RunAsync("rebuild", lab.Address(0), "--confirm"));
        await UnderWritesAsync(lab, lab.Manager.RunAsync("replica", "add", lab.Address(RebuildLab.Spare)));

        Assert.Contains($"Copy {lab.Address(3 - lab.Primary)} ", output, StringComparison.Ordinal);
        await lab.AssertFollowAsync(0, 1, 2, RebuildLab.Spare);
        await lab.WaitForMembersAsync(4);
        await lab.WaitAsync("one cluster", async () =>
            (await lab.Manager.TryGetAsync("api/v2/clusters"))?.GetArrayLength() == 1
        );
        await AssertExportedAsync(lab);
        Assert.Empty(lab.Leftovers(0));
        await AssertKeptUntilAcknowledgedAsync(lab);
    }

    [Theory, InlineData("mariadb"), InlineData("mysql"), InlineData("postgresql")]
    public async Task An_automatic_rebuild_survives_kills_at_every_step(string engine)
    {
        SkipIfLong();
        await using var lab = await RebuildLab.StartAsync(engine, isAutomatic: true);
        await lab.DivergeAsync();

        await KillAtEveryStepAsync(lab, () => Task.WhenAll(Enumerable.Range(0, 3).Select(lab.RestartAgentAsync)));
        await AssertExportedAsync(lab);
        await lab.AssertFollowAsync(0);

        await lab.BeginAsync(RebuildLab.Spare, "add");
        await KillAtEveryStepAsync(lab, () =>
        {
            lab.Manager.Kill();
            return lab.Manager.StartAsync();
        });
        await lab.AssertFollowAsync(RebuildLab.Spare);
    }

    [Theory, InlineData("mariadb"), InlineData("postgresql")]
    public async Task A_cancellation_or_the_loss_of_the_primary_leaves_the_data_alone(string engine)
    {
        SkipIfLong();
        await using var lab = await RebuildLab.StartAsync(engine);
        var witness = Path.Combine(lab.Folder(1), "data", "witness");
        await File.WriteAllTextAsync(witness, "", Token);

        var uid = await lab.BeginAsync(1);
        lab.KillAgent(1);
        await lab.Manager.RunAsync("rebuilds", lab.Address(0), "--cancel", uid);
        await lab.RestartAgentAsync(1);
        Assert.StartsWith("Canceled", await lab.ErrorAsync(), StringComparison.Ordinal);
        await lab.AssertFollowAsync(1);

        await lab.BeginAsync(1);
        lab.KillAgent(1);
        lab.Servers[0].Kill();
        await lab.RestartAgentAsync(1);
        Assert.Contains("only copy", await lab.ErrorAsync(), StringComparison.Ordinal);

        Assert.True(File.Exists(witness));
        Assert.Empty(lab.Leftovers(1));
    }

    [LongFact]
    public async Task A_new_standby_joins_a_list_that_names_all_the_others()
    {
        await using var lab = await RebuildLab.StartAsync("postgresql");
        await lab.QueryAsync(0, "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (n2, n3)'");
        await lab.QueryAsync(0, "SELECT pg_reload_conf()");

        await lab.BeginAsync(RebuildLab.Spare, "add");

        Assert.Equal("", await lab.ErrorAsync());
        Assert.Contains("n4", await lab.QueryAsync(0, "SHOW synchronous_standby_names"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failover_ends_the_rebuild_and_promotes_another_server()
    {
        SkipIfLong();
        await using var lab = await RebuildLab.StartAsync("mariadb");
        await lab.BeginAsync(1);
        lab.KillAgent(1);
        lab.Servers[0].Kill();

        await lab.FailOverAsync();
        await lab.RestartAgentAsync(1);

        Assert.Equal(2, lab.Primary);
        Assert.Contains("A recovery ran", await lab.ErrorAsync(), StringComparison.Ordinal);
        await lab.AssertFollowAsync(1);
    }

    [Fact]
    public async Task A_copy_that_lacks_rows_is_exchanged_for_the_old_data()
    {
        SkipIfLong();
        await using var lab = await RebuildLab.StartAsync("mysql");
        await lab.QueryAsync(0, "CREATE TABLE shop.plain (id int) ENGINE = MyISAM; INSERT INTO shop.plain VALUES (7)");
        await lab.AssertFollowAsync(1, 2);

        await lab.BeginAsync(1);

        Assert.Contains("only InnoDB", await lab.ErrorAsync(), StringComparison.Ordinal);
        Assert.Equal("7", await lab.QueryAsync(1, "SELECT id FROM shop.plain"));
        await lab.AssertFollowAsync(1);
        Assert.Empty(lab.Leftovers(1));
    }

    [Fact]
    public async Task Without_a_copy_only_a_server_with_the_history_of_the_cluster_is_attached()
    {
        SkipIfLong();
        await using var lab = await RebuildLab.StartAsync("mariadb");
        await lab.QueryAsync(2, "STOP REPLICA; RESET REPLICA ALL");
        await lab.WriteAsync("missed");

        await lab.AssertFailsAsync("needs a new copy", "replica", "add", lab.Address(RebuildLab.Spare), "--attach");
        await lab.Manager.RunAsync("replica", "add", lab.Address(2), "--attach", "--cluster", lab.Address(0));

        await lab.AssertFollowAsync(2);
        var plan = await lab.Manager.PostAsync(
            $"api/v2/clusters/{lab.Address(0)}/rebuilds?dryRun=true",
            new { instance = $"127.0.0.1:{FreePorts.Choose()}", mode = "add" }
        );
        Assert.Contains("mariadb-backup --prepare", plan, StringComparison.Ordinal);
    }

    [
        Theory,
        InlineData("mariadb", "gtid-errant-reset-master"),
        InlineData("mariadb", "rebuild --export"),
        InlineData("postgresql", "rejoin --discard")
    ]
    public async Task Other_commands_save_the_lost_transactions_too(string engine, string command)
    {
        SkipIfLong();
        await using var lab = await RebuildLab.StartAsync(engine);
        await lab.DivergeAsync();
        if (lab is MySqlLab)
        {
            Assert.Contains(
                "ham4db rebuild",
                await lab.Manager.RunAsync("errant", lab.Address(0)),
                StringComparison.Ordinal
            );
        }

        await lab.Manager.RunAsync([.. command.Split(' '), lab.Address(0)]);

        await AssertExportedAsync(lab);
    }

    private static void SkipIfLong(bool isLong = true) =>
        Assert.SkipWhen(
            isLong && Environment.GetEnvironmentVariable("HAM4DB_ALL_TESTS") != "1",
            "Set HAM4DB_ALL_TESTS=1 to run it."
        );

    private static async Task KillAtEveryStepAsync(RebuildLab lab, Func<Task> kill)
    {
        foreach (var phase in new[] { "copy", "export", "install", "attach", "cleanup" })
        {
            await lab.ReachAsync(phase);
            if (phase is "copy" or "install")
            {
                // These are killed when their files appear, which is in the middle of the step.
                await lab.WaitAsync($"the files of {phase}", () => lab.HasBegunAsync(phase));
            }
            await kill();
        }
        var error = await lab.ErrorAsync();
        Assert.True(error.Length == 0, error);
    }

    private static async Task<string> UnderWritesAsync(RebuildLab lab, Task<string> command)
    {
        await lab.WaitAsync("the command ends", async () =>
        {
            await lab.WriteAsync("meanwhile");
            return command.IsCompleted;
        });
        return await command;
    }

    private static async Task AssertKeptUntilAcknowledgedAsync(RebuildLab lab)
    {
        var cluster = lab.Address(lab.Primary);
        var export = Directory.GetDirectories(Path.Combine(lab.Folder(0), "agent", "exports"))[0];
        var uid = Path.GetFileName(export);
        var listed = await lab.Manager.RunAsync("exports", cluster);
        Assert.Contains($"{export}\n  Kept until you acknowledge it", listed, StringComparison.Ordinal);

        await lab.AssertFailsAsync("No export has the ID", "exports", cluster, "--ack", "0000-none");
        await lab.AssertFailsAsync("between 0 and", "exports", cluster, "--ack", uid, "--keep-days", "9999");
        var acknowledged = await lab.Manager.RunAsync("exports", cluster, "--ack", uid[..8]);

        Assert.Contains(
            $"{export}\n  Acknowledged; the agent deletes it after",
            acknowledged,
            StringComparison.Ordinal
        );
    }

    private static async Task AssertExportedAsync(RebuildLab lab)
    {
        var exports = Path.Combine(lab.Folder(0), "agent", "exports");
        await lab.WaitForRecoveryAsync(exports);
        var text = await lab.ReadExportAsync(Directory.GetFiles(Directory.GetDirectories(exports)[0]));
        Assert.Contains("lost-one", text, StringComparison.Ordinal);
        Assert.Contains("lost-two", text, StringComparison.Ordinal);
        if (lab is MySqlLab)
        {
            Assert.Equal(2, text.AsSpan().Count("### INSERT"));
        }
    }
}
