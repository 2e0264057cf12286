using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Support;

/// <summary>What an administrator does on a server.</summary>
internal static class NodeScripts
{
    public static Task RunAsync(this PostgreSqlNode node, string statement) =>
        node.ExecuteAsync(statement, TestContext.Current.CancellationToken);

    public static Task WaitUntilAsync(this PostgreSqlNode node, string condition) =>
        EngineLab.EventuallyAsync(condition, () => node.QueryAsync<bool>($"SELECT coalesce({condition}, false)"));

    public static Task WaitForRowAsync(this PostgreSqlNode node, int id) =>
        node.WaitUntilAsync($"EXISTS (SELECT FROM writes WHERE id = {id})");

    public static Task WaitForStartupAsync(this PostgreSqlNode node, string waitEvent) =>
        node.WaitUntilAsync(
            $"(SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'startup') = '{waitEvent}'"
        );

    public static async Task ReconfigureAsync(this PostgreSqlNode node, string name, string value)
    {
        await node.RunAsync($"ALTER SYSTEM SET {name} = $${value}$$");
        await node.RunAsync("SELECT pg_reload_conf()");
        await node.WaitUntilAsync($"current_setting('{name}') = $${value}$$");
    }

    /// <summary>Cuts a standby off without changing its source.</summary>
    public static async Task BreakLoginAsync(this PostgreSqlNode node)
    {
        var settings = (await node.QueryAsync<string>("SHOW primary_conninfo"))!;
        await node.ReconfigureAsync("primary_conninfo", settings + " user=nobody");
        await node.WaitUntilAsync("NOT EXISTS (SELECT FROM pg_stat_wal_receiver)");
    }

    public static async Task WaitUntilReceivedAsync(this PostgreSqlNode node, PostgreSqlNode primary)
    {
        var position = await primary.QueryAsync<string>("SELECT pg_current_wal_flush_lsn()::text");
        await node.WaitUntilAsync($"pg_last_wal_receive_lsn() >= '{position}'");
    }
}
