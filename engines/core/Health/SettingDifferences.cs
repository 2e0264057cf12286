using System.Globalization;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Health;

/// <summary>Finds the settings that a failover or a restart would change. Pure.</summary>
public static class SettingDifferences
{
    // Any difference changes what statements do, or what the server keeps.
    private static readonly string[] Behavior =
    [
        "binlog_format",
        "binlog_row_image",
        "character_set_server",
        "collation_server",
        "explicit_defaults_for_timestamp",
        "log_bin_trust_function_creators",
        "lower_case_table_names",
        "require_secure_transport",
        "sql_mode",
        "time_zone",
        "transaction_isolation",
        "tx_isolation",
        "DateStyle",
        "TimeZone",
        "archive_mode",
        "default_transaction_isolation",
        "shared_preload_libraries",
        "ssl",
        "track_commit_timestamp",
        "wal_level",
    ];

    // Only a lower value matters.
    private static readonly string[] Limits =
    [
        "max_allowed_packet",
        "max_connections",
        "max_locks_per_transaction",
        "max_prepared_stmt_count",
        "max_prepared_transactions",
        "max_replication_slots",
        "max_wal_senders",
        "max_worker_processes",
    ];

    // Hosts differ, so only less than half matters.
    private static readonly string[] Caches = ["innodb_buffer_pool_size", "shared_buffers"];

    /// <summary>The settings that are compared. Each engine has only some of them.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. Behavior, .. Limits, .. Caches];

    /// <summary>A warning for each setting in which a candidate would serve applications worse than the primary, or differently.</summary>
    public static IEnumerable<CheckLine> Compare(
        InstanceKey primary,
        ServerSettings present,
        InstanceKey candidate,
        ServerSettings future
    )
    {
        foreach (var name in Names)
        {
            if (
                present.Values.TryGetValue(name, out var now)
                && future.Values.TryGetValue(name, out var then)
                && Matters(name, now, then)
            )
            {
                yield return new(
                    CheckTopic.Settings,
                    CheckStatus.Warn,
                    $"A failover to {candidate} would change {name} from '{now}' to '{then}'.",
                    $"Give {candidate} the same value as {primary}.",
                    candidate
                );
            }
        }
    }

    /// <summary>The warning for a server whose configuration is not in effect yet; null if there are no such settings.</summary>
    public static CheckLine? OfPendingRestart(string clusterId, InstanceKey key, IReadOnlyList<string> names) =>
        names.Count == 0
            ? null
            : new(
                CheckTopic.Settings,
                CheckStatus.Warn,
                $"{key} needs a restart to apply {string.Join(", ", names)}.",
                $"ham4db rolling-restart {clusterId}",
                key
            );

    private static bool Matters(string name, string now, string then)
    {
        if (Behavior.Contains(name))
        {
            return Normalize(name, now) != Normalize(name, then);
        }
        return long.TryParse(now, CultureInfo.InvariantCulture, out var has)
            && long.TryParse(then, CultureInfo.InvariantCulture, out var gets)
            && gets < (Caches.Contains(name) ? has / 2 : has);
    }

    private static string Normalize(string name, string value) =>
        (name, value) switch
        {
            // On a primary, these mean the same.
            ("archive_mode", "always") => "ON",
            ("TimeZone", "Etc/UTC" or "GMT") => "UTC",
            _ => string.Join(
                ',',
                value.ToUpperInvariant().Split(',', StringSplitOptions.TrimEntries).Order(StringComparer.Ordinal)
            ),
        };
}
