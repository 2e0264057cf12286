using Ham4Db.Core.Model;
using Ham4Db.Engines.MySql.Dialects;

namespace Ham4Db.Engines.MySql.Probing;

/// <summary>
/// Settings that lose acknowledged rows or keep a failover from happening. Each holds for the versions that its line names, and has been seen on a real server
/// or stands in the server's manual.
/// </summary>
internal static class SettingRules
{
    /// <summary>The settings that are looked at beside those of a snapshot.</summary>
    public static readonly string[] Variables =
    [
        "sync_binlog",
        "innodb_flush_log_at_trx_commit",
        "relay_log_recovery",
        "replica_preserve_commit_order",
        "slave_preserve_commit_order",
        "replica_parallel_workers",
        "slave_parallel_workers",
    ];

    /// <summary>Shorter than this is no repair of a source.</summary>
    private const long ShortAbsenceSeconds = 3600;

    private static readonly Rule[] All =
    [
        new(
            "log_bin",
            s => !s.Snapshot.LogBin,
            _ => "OFF",
            _ => "The server cannot be a replication source, so it cannot be promoted.",
            "log_bin"
        ),
        new(
            "log_replica_updates (log_slave_updates)",
            s => s.Snapshot is { LogBin: true, LogReplicaUpdates: false },
            _ => "OFF",
            _ =>
                "The server does not write replicated transactions to its binary log, so its replicas would miss them: it cannot be promoted.",
            "log_replica_updates=ON (log_slave_updates=ON)"
        ),
        new(
            "sync_binlog",
            s => s.Snapshot.LogBin && s.Is("sync_binlog", value => value != "1"),
            s => s["sync_binlog"],
            _ =>
                "As a primary, the server can lose the end of its binary log in a power failure, although its replicas have received it.",
            "sync_binlog=1"
        ),
        new(
            "innodb_flush_log_at_trx_commit",
            s => s.Is("innodb_flush_log_at_trx_commit", value => value != "1"),
            s => s["innodb_flush_log_at_trx_commit"],
            _ => "A power failure loses about the last second of acknowledged transactions.",
            "innodb_flush_log_at_trx_commit=1"
        ),
        // MDEV-33465.
        new(
            "rpl_semi_sync_slave_enabled",
            s => s.IsMariaDb && s.Snapshot.SemiSync.ReplicaEnabled && CutsItsLog(s.Version),
            _ => "ON",
            s =>
                $"MariaDB {s.Version.ToString(3)} truncates its binary log when it restarts as a primary, losing rows that were acknowledged.",
            "10.6.19, 10.11.9, 11.4.3 or later"
        ),
        new(
            "SOURCE_RETRY_COUNT",
            s => !s.IsMariaDb && s.GivesUpAfter is > 0 and < ShortAbsenceSeconds,
            s => $"{s.RetryCount}",
            s => $"The replica stops reconnecting after its source has been unreachable for {s.GivesUpAfter} s.",
            "SOURCE_RETRY_COUNT=86400"
        ),
        // A replica of MariaDB by GTID fetches its relay logs anew.
        new(
            "relay_log_recovery",
            s => !s.IsMariaDb && s.Snapshot.IsReplica && s.Is("relay_log_recovery", IsOff),
            _ => "OFF",
            _ => "A power failure can corrupt the relay log, which stops replication.",
            "relay_log_recovery=ON"
        ),
        // ON by itself from 8.0.27 on.
        new(
            "replica_preserve_commit_order",
            s =>
                !s.IsMariaDb
                && s.Is("replica_parallel_workers", IsMany) | s.Is("slave_parallel_workers", IsMany)
                && (s.Is("replica_preserve_commit_order", IsOff) || s.Is("slave_preserve_commit_order", IsOff)),
            _ => "OFF",
            _ =>
                "Parallel workers do not preserve the source's commit order: promoting the replica while a worker is behind leaves gaps in its transactions.",
            "replica_preserve_commit_order=ON"
        ),
        new(
            "event_scheduler",
            s => s.HasHiddenEvents,
            _ => "ON",
            _ =>
                "The server runs scheduled events that the manager's account cannot see: after a failover they run nowhere.",
            "GRANT EVENT to the manager's account, and the privileges to preserve their definers"
        ),
    ];

    /// <summary>What stands against a server's settings.</summary>
    /// <param name="snapshot">The snapshot, but for this.</param>
    /// <param name="facts">What was learned of the server.</param>
    /// <param name="retryCount">How often a replica tries to connect; 0 is for ever, null where that is not told.</param>
    /// <param name="retrySeconds">Seconds between two attempts.</param>
    public static IReadOnlyList<SettingRisk> RisksOf(
        InstanceSnapshot snapshot,
        ServerFacts facts,
        long? retryCount,
        long retrySeconds
    )
    {
        var server = new Server(snapshot, facts, retryCount, retrySeconds);
        return
        [
            .. All.Where(rule => rule.Applies(server))
                .Select(rule => new SettingRisk(rule.Setting, rule.Value(server), rule.Risk(server), rule.Advice)),
        ];
    }

    private static bool IsOff(string value) => value is "OFF" or "0";

    private static bool IsMany(string value) => ServerValues.ParseNumber(value) > 1;

    private static bool CutsItsLog(Version version) =>
        (version.Major, version.Minor) switch
        {
            (10, 6) => version.Build < 19,
            (10, 11) => version.Build < 9,
            (11, 4) => version.Build < 3,
            _ => false,
        };

    private sealed record Rule(
        string Setting,
        Func<Server, bool> Applies,
        Func<Server, string> Value,
        Func<Server, string> Risk,
        string Advice
    );

    private sealed record Server(InstanceSnapshot Snapshot, ServerFacts Facts, long? RetryCount, long RetrySeconds)
    {
        public bool IsMariaDb => Snapshot.Flavor == ServerFlavor.MariaDb;

        public Version Version { get; } = ServerVersion.Parse(Snapshot.Version, Snapshot.VersionComment).Number;

        public long GivesUpAfter => (RetryCount ?? 0) * Math.Max(1, RetrySeconds);

        public bool HasHiddenEvents => Facts.HasHiddenEvents;

        public string this[string name] => Facts.Settings.GetValueOrDefault(name, "");

        public bool Is(string name, Func<string, bool> condition) =>
            Facts.Settings.TryGetValue(name, out var value) && condition(value);
    }
}
