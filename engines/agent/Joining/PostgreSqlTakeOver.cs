using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Joining;

/// <summary>Makes a restored or upgraded PostgreSQL server a primary that depends on no other server.</summary>
internal sealed class PostgreSqlTakeOver(LocalSuperuser sql, string dataFolder, Func<Task> restart)
{
    private const int PromotionSeconds = 80;

    // A backup brings these along from its own time or its own host.
    private static readonly string[] Leftovers =
    [
        "default_transaction_read_only",
        "primary_conninfo",
        "primary_slot_name",
        "recovery_min_apply_delay",
        "recovery_target",
        "recovery_target_action",
        "recovery_target_inclusive",
        "recovery_target_lsn",
        "recovery_target_name",
        "recovery_target_time",
        "recovery_target_timeline",
        "recovery_target_xid",
        "synchronized_standby_slots",
    ];

    /// <summary>Whether the server is replaying an archive, and has not paused at its recovery target.</summary>
    public async Task<bool> IsRestoringAsync() =>
        File.Exists(Path.Combine(dataFolder, "recovery.signal"))
        && await sql.QueryAsync("SELECT CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() END") is ["f"]
        && !await ReplaysForeverAsync();

    /// <summary>Whether only a restart would remove the recovery target from the running settings.</summary>
    public async Task<bool> KeepsTargetAsync() =>
        await sql.QueryAsync("SELECT name FROM pg_settings WHERE pending_restart AND name LIKE 'recovery_target%'")
            is [_, ..];

    public async Task RunAsync()
    {
        if (await IsRestoringAsync())
        {
            throw new ActionFailedException("The server has not reached its recovery target yet.");
        }

        await new HeldReplay(sql, restart).PinAsync();
        await sql.QueryAsync("ALTER SYSTEM SET synchronous_standby_names = ''", "SELECT pg_reload_conf()");
        var promotion = $"SELECT CASE WHEN pg_is_in_recovery() THEN pg_promote(true, {PromotionSeconds}) ELSE true END";
        if (await sql.QueryAsync(promotion) is not ["t"])
        {
            throw new ActionFailedException($"The server has not ended its recovery within {PromotionSeconds} s.");
        }

        // Without its target, a server that crashes before the promotion would replay all of its WAL.
        var known = await sql.ReadSettingsAsync();
        await sql.QueryAsync([
            .. Leftovers.Where(known.ContainsKey).Select(name => $"ALTER SYSTEM RESET {name}"),
            "SELECT pg_reload_conf()",
        ]);
    }

    // A start under elections turns a restored server into a standby without a target, which would never finish.
    private async Task<bool> ReplaysForeverAsync() =>
        File.Exists(Path.Combine(dataFolder, "standby.signal"))
        && await sql.QueryAsync(
            "SELECT name FROM pg_settings WHERE name ~ '^recovery_target(_lsn|_name|_time|_xid)?$' AND setting <> ''"
        )
            is [];
}
