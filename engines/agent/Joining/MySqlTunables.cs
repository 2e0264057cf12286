using System.Text.RegularExpressions;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Joining;

/// <summary>Which settings of MySQL and MariaDB <c>ham4db set</c> may change, and to what.</summary>
/// <remarks>
/// Root writes them, and programs that run as root read them. Those accept any unique prefix of an option's name, so
/// only a list of what is allowed is safe.
/// </remarks>
internal static partial class MySqlTunables
{
    [GeneratedRegex(
        """
            ^( (aria|binlog_(cache|stmt_cache|expire)|bulk_insert|ft|histogram|innodb|join|key|log_slow|max|myisam|net|optimizer
               |performance_schema|query_cache|range|read_(rnd_)?buffer|(replica|slave)_(max|parallel|transaction)|sort|table|temptable
               |thread|tmp)_[a-z0-9_]+
             | [a-z_]+_timeout
             | autocommit | back_log | binlog_row_image | binlog_row_metadata | character_set_server | collation_server
             | default_storage_engine | div_precision_increment | event_scheduler | expire_logs_days
             | explicit_defaults_for_timestamp | general_log | group_concat_max_len | host_cache_size | lc_time_names | local_infile
             | log_bin_trust_function_creators | log_error_verbosity | log_queries_not_using_indexes | log_warnings
             | long_query_time | min_examined_row_limit | old_mode | open_files_limit | performance_schema
             | slow_query_log | sql_mode | sql_require_primary_key | time_zone | transaction_isolation | tx_isolation | userstat
            )\z
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Allowed { get; }

    [GeneratedRegex(
        """
            ^( rpl_semi_sync_.* | (super_)?read_only | sync_.* | gtid_.* | enforce_gtid_consistency | server_id | log_bin | binlog_format
             | log_(replica|slave)_updates | replicate_.* | binlog_(do|ignore)_db | relay_log.* | (replica|slave)_(net_timeout|skip_errors)
             | innodb_(flush_log_at_trx_commit|doublewrite|read_only|force_recovery) | transaction_read_only
            )\z
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Protective { get; }

    [GeneratedRegex(
        @"(_dir|_directory|_directories|tmpdir|_path|_filename|(query|stopword)_file|^innodb_page_size)\z",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Placing { get; }

    /// <exception cref="ActionFailedException">The setting or its value is not allowed.</exception>
    public static void Check(string name, string value)
    {
        if (Protective.IsMatch(name))
        {
            throw new ActionFailedException($"Protection depends on {name}, so 'ham4db set' does not change it.");
        }

        if (!Allowed.IsMatch(name) || Placing.IsMatch(name))
        {
            throw new ActionFailedException(
                $"'ham4db set' does not change {name}. Check the name, or set it in an option file on every host."
            );
        }

        // Only a time zone needs a slash, and no other value can then be a path.
        var isPlain =
            ForeignText.IsWord(value.Replace('=', ','))
            && !value.Contains("..", StringComparison.Ordinal)
            && (name == "time_zone" || !value.Contains('/'));
        if (!isPlain)
        {
            throw new ActionFailedException($"The value of {name} may have only letters, digits and _,+-:.=@.");
        }
    }
}
