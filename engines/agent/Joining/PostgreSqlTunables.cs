using System.Text.RegularExpressions;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>Which settings and access rules of PostgreSQL <c>ham4db set</c> may change.</summary>
internal static partial class PostgreSqlTunables
{
    private const int LongestText = 2000;

    [GeneratedRegex(
        @"^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)?\z",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex NamePattern { get; }

    [GeneratedRegex(
        """
            ^( fsync | full_page_writes | hot_standby | wal_log_hints | synchronous_standby_names | synchronized_standby_slots
             | default_transaction_read_only | transaction_read_only | primary_.* | recovery_target.* | recovery_min_apply_delay
             | promote_trigger_file | cluster_name | allow_alter_system | listen_addresses | port | ssl | ssl_(cert|key)_file
            )\z
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Protective { get; }

    // Debian's pg_ctlcluster reads these as root, and creates what they name.
    [GeneratedRegex(
        @"^(include.*|data_directory|(config|hba|ident|external_pid)_file|unix_socket_.*|(stats_temp|log)_directory|log_filename)\z",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex Placing { get; }

    // A local rule could lock the agent out, and '@' names a file that other hosts lack.
    [GeneratedRegex(
        @"^host(ssl|nossl|gssenc|nogssenc)?( [^\s@#\\]+){4,}\z",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex RulePattern { get; }

    /// <exception cref="ActionFailedException">A setting, a value or a rule is not allowed.</exception>
    public static void Check(ChosenSettings wanted)
    {
        foreach (var (name, value) in wanted.Values)
        {
            Check(name, value);
        }

        if (wanted.AccessRules.FirstOrDefault(rule => !IsLine(rule) || !RulePattern.IsMatch(rule)) is not null)
        {
            throw new ActionFailedException(
                "An access rule is one 'host' line of pg_hba.conf, without '@', '#' and '\\': host DATABASE ROLE ADDRESS METHOD."
            );
        }
    }

    private static void Check(string name, string value)
    {
        if (!NamePattern.IsMatch(name) || !IsLine(value))
        {
            throw new ActionFailedException("A setting needs a plain name, and a value on one line.");
        }

        var weakens = (name, value.ToUpperInvariant()) switch
        {
            ("synchronous_commit", var level) => level is not ("ON" or "REMOTE_APPLY"),
            ("wal_level", var level) => level is not ("REPLICA" or "LOGICAL"),
            ("max_wal_senders" or "max_replication_slots", var count) => count is [] or [_] or ['0', ..],
            _ => Protective.IsMatch(name),
        };
        if (weakens)
        {
            throw new ActionFailedException(
                $"Protection depends on {name}, so 'ham4db set' does not change it to that."
            );
        }

        if (Placing.IsMatch(name))
        {
            throw new ActionFailedException($"{name} belongs to each host, so 'ham4db set' does not change it.");
        }
    }

    private static bool IsLine(string text) => text.Length <= LongestText && !text.Any(char.IsControl);
}
