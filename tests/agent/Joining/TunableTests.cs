using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Tests.Joining;

/// <summary>What a manager may and may not choose for a host's server.</summary>
public sealed class TunableTests
{
    [Theory]
    [InlineData("innodb_buffer_pool_size", "2G")]
    [InlineData("time_zone", "Europe/Berlin")]
    [InlineData("optimizer_switch", "mrr=on,index_merge=off")]
    [InlineData("tx_isolation", "READ-COMMITTED")]
    [InlineData("sql_mode", "")]
    public void Tuning_of_MySQL_is_written_and_read_back(string name, string value)
    {
        MySqlTunables.Check(name, value);

        var read = OptionLines.Read(OptionLines.Write("A comment.", [new(name, value)]));

        Assert.Equal(new Dictionary<string, string> { [name] = value }, read);
    }

    [Theory]
    [InlineData("sync_binlog", "0", "Protection depends")]
    [InlineData("rpl_semi_sync_master_timeout", "1", "Protection depends")]
    [InlineData("innodb_flush_log_at_trx_commit", "2", "Protection depends")]
    [InlineData("user", "root", "does not change")]
    [InlineData("init_file", "own.sql", "does not change")]
    [InlineData("plugin_load_add", "own", "does not change")]
    [InlineData("innodb_data_home_dir", "own", "does not change")]
    [InlineData("innodb_data_home_d", "/etc", "may have only")]
    [InlineData("max_connections", "1\"\nuser = root", "may have only")]
    [InlineData("time_zone", "../../etc", "may have only")]
    public void MySQL_is_not_weakened_and_gets_no_path(string name, string value, string reason)
    {
        var refusal = Assert.Throws<ActionFailedException>(() => MySqlTunables.Check(name, value));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fsync", "off", "Protection depends")]
    [InlineData("synchronous_commit", "local", "Protection depends")]
    [InlineData("wal_level", "minimal", "Protection depends")]
    [InlineData("max_wal_senders", "0", "Protection depends")]
    [InlineData("external_pid_file", "/etc/own", "belongs to each host")]
    [InlineData("work_mem", "1MB\nfsync = off", "on one line")]
    [InlineData("work_mem = 1; fsync", "off", "plain name")]
    public void PostgreSQL_is_not_weakened_and_gets_no_path(string name, string value, string reason)
    {
        var wanted = new ChosenSettings { Values = { [name] = value } };

        var refusal = Assert.Throws<ActionFailedException>(() => PostgreSqlTunables.Check(wanted));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("local all all reject")]
    [InlineData("host all @own all trust")]
    [InlineData("host all all all trust\nlocal all all reject")]
    public void An_access_rule_is_one_line_for_other_hosts(string rule) =>
        Assert.Throws<ActionFailedException>(() => PostgreSqlTunables.Check(new() { AccessRules = { rule } }));

    [Fact]
    public void Chosen_rules_follow_Ham4Dbs_own_and_leave_no_trace()
    {
        const string Rule = "host all all all reject";
        var before = AccessRules.Admit("local all all peer\n", true);

        var after = AccessRules.WithChosen(before, [Rule]);

        Assert.True(
            after.IndexOf(Rule, StringComparison.Ordinal) > after.LastIndexOf("ham4db_", StringComparison.Ordinal)
        );
        Assert.DoesNotContain(Rule, AccessRules.RulesIn(after));
        Assert.Equal(before, AccessRules.WithChosen(after, []));
    }

    [Fact]
    public void A_late_request_cannot_undo_its_rollback() =>
        Assert.Throws<ActionFailedException>(() =>
            ChosenVersion.EnsureCurrent(wanted: new() { Version = 4 }, present: new() { Version = 5 })
        );
}
