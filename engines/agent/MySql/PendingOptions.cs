using System.Globalization;

namespace Ham4Db.Agent.MySql;

/// <summary>Finds the settings that were changed in the option files and wait for a restart. The server does not report them.</summary>
internal static class PendingOptions
{
    /// <summary>The settings that usually need a restart, and that the server reports as they were written.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        "bind_address",
        "enforce_gtid_consistency",
        "gtid_mode",
        "innodb_log_file_size",
        "innodb_read_io_threads",
        "innodb_write_io_threads",
        "log_replica_updates",
        "log_slave_updates",
        "performance_schema",
        "port",
        "relay_log_recovery",
        "report_host",
        "server_id",
    ];

    public static IEnumerable<string> Find(
        IReadOnlyDictionary<string, string> configured,
        IReadOnlyDictionary<string, string> running
    ) =>
        Names.Where(name =>
            configured.TryGetValue(name, out var next)
            && running.TryGetValue(name, out var now)
            && Normalize(next) != Normalize(now)
        );

    /// <summary>The form in which an option's value and its variable's can be compared.</summary>
    public static string Normalize(string value) =>
        value.ToUpperInvariant() switch
        {
            "ON" or "TRUE" => "1",
            "OFF" or "FALSE" => "0",
            [.. var digits, ('K' or 'M' or 'G') and var unit]
                when long.TryParse(digits, CultureInfo.InvariantCulture, out var number) =>
                $"{number << (10 * ("KMG".IndexOf(unit, StringComparison.Ordinal) + 1))}",
            var other => other,
        };
}
