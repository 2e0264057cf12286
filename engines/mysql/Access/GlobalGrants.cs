using System.Text.RegularExpressions;

namespace Ham4Db.Engines.MySql.Access;

/// <summary>The global privileges in the output of <c>SHOW GRANTS</c>, which includes those of active roles.</summary>
internal sealed partial class GlobalGrants(IEnumerable<string> statements)
{
    private readonly HashSet<string> _granted = statements
        .Select(statement => GlobalGrant().Match(statement))
        .Where(match => match.Success)
        .SelectMany(match => match.Groups["privileges"].Value.Split(',', StringSplitOptions.TrimEntries))
        .ToHashSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>The privileges that a failover needs and the account lacks.</summary>
    public IReadOnlyList<string> FindMissing(bool isMariaDb, Version version) =>
        [
            .. Needed(isMariaDb, version)
                .Where(alternatives => !HasAny(alternatives))
                .Select(alternatives => alternatives[0]),
        ];

    /// <summary>Whether the account has one of these privileges.</summary>
    public bool HasAny(params string[] privileges) =>
        _granted.Contains("ALL PRIVILEGES") || _granted.Overlaps(privileges);

    // Each row is a privilege, followed by its other names and by the privileges that include it.
    private static string[][] Needed(bool isMariaDb, Version version)
    {
        if (version < (isMariaDb ? new Version(10, 5, 2) : new Version(8, 0)))
        {
            return
            [
                ["SUPER"],
                ["PROCESS"],
                ["RELOAD"],
                ["REPLICATION SLAVE"],
            ];
        }

        if (!isMariaDb)
        {
            return
            [
                ["REPLICATION CLIENT", "SUPER"],
                ["REPLICATION SLAVE"],
                ["PROCESS"],
                ["RELOAD"],
                ["REPLICATION_SLAVE_ADMIN", "SUPER"],
                ["SYSTEM_VARIABLES_ADMIN", "SUPER"],
                ["CONNECTION_ADMIN", "SUPER"],
            ];
        }

        // SUPER stopped including READ_ONLY ADMIN in MariaDB 10.11, and the others in 11.0.
        string[] super = version < new Version(11, 0) ? ["SUPER"] : [];
        return
        [
            ["BINLOG MONITOR", .. super],
            ["REPLICA MONITOR", "SLAVE MONITOR", .. super],
            ["PROCESS"],
            ["RELOAD"],
            ["REPLICATION MASTER ADMIN", .. super],
            ["REPLICATION SLAVE ADMIN", .. super],
            ["CONNECTION ADMIN", .. super],
            ["READ_ONLY ADMIN", .. version < new Version(10, 11) ? super : []],
        ];
    }

    [GeneratedRegex(@"^GRANT (?<privileges>[A-Z_, ]+) ON \*\.\* TO ", RegexOptions.CultureInvariant, 1000)]
    private static partial Regex GlobalGrant();
}
