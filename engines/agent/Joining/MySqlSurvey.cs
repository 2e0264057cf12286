using System.Globalization;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Accounts;

namespace Ham4Db.Agent.Joining;

/// <summary>Describes a MySQL or MariaDB server, and everything that would keep it from being protected.</summary>
internal sealed class MySqlSurvey(MySqlHost host, Dictionary<string, string> running, MySqlSettings settings)
{
    private const string SystemSchemas = "'mysql', 'sys', 'information_schema', 'performance_schema'";
    private const string CountData = $"""
        SELECT (SELECT COUNT(*) FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN ({SystemSchemas}, 'test'))
             + (SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'test')
        """;
    private const string NontransactionalTables = $"""
        SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES
        WHERE ENGINE <> 'InnoDB' AND TABLE_SCHEMA NOT IN ({SystemSchemas}) LIMIT 3
        """;
    private const string MySqlFilters = """
        SELECT 1 FROM performance_schema.replication_applier_global_filters
        WHERE FILTER_RULE <> '' AND FILTER_NAME <> 'REPLICATE_REWRITE_DB'
        """;

    private static readonly string[] MariaDbFilters =
    [
        "replicate_do_db",
        "replicate_ignore_db",
        "replicate_do_table",
        "replicate_ignore_table",
        "replicate_wild_do_table",
        "replicate_wild_ignore_table",
    ];

    // Without these, a replica cannot be promoted or cannot be reached, so no rolling restart could begin.
    private static readonly string[] NeededFirst =
    [
        "log_bin",
        "log_slave_updates",
        "log_replica_updates",
        "bind_address",
    ];

    public async Task<SetupAnswer> RunAsync(SetupRequest request)
    {
        var missing = settings.Missing.ToList();
        var channels = await ReadChannelsAsync();
        var gtids = new MySqlGtids(host, running);
        var answer = new SetupAnswer
        {
            Version = settings.Version.ToString(2),
            HoldsData = await HoldsDataAsync(),
            IsReplica = channels.Count > 0,
            Sources = { channels.Select(channel => channel.Source) },
            IsWritable = running["read_only"] == "OFF",
            Accounts = { (await host.QueryAsync("SELECT DISTINCT User FROM mysql.user")).Select(row => row[0]) },
            Changes =
            {
                missing.Select(setting => $"{setting.Name}={setting.Value}"),
                new MySqlDefaults(host, running).FindChanges(settings.IsOurs),
            },
            Shared = settings.Shared,
            IsInstalled = settings.IsInstalled,
            NeedsRestart = !settings.CanCopy || !missing.TrueForAll(settings.CanSetOnline),
            RestartsFirst = channels.Count > 0 && missing.Exists(setting => NeededFirst.Contains(setting.Name)),
            Problems = { FindProblems() },
            GtidStage = gtids.Stage,
            LoggedGtids = await gtids.ReadLoggedAsync(),
            ServerNumber = uint.TryParse(
                running.GetValueOrDefault("server_id"),
                CultureInfo.InvariantCulture,
                out var id
            )
                ? id
                : 0,
            ServerUuid = running.GetValueOrDefault("server_uuid", ""),
        };
        answer.Shared.Chosen = new MySqlChosenSettings(host).Read();
        if (!File.Exists(host.OptionFile))
        {
            answer.Changes.Add("start read-only");
        }

        if (request.Installs)
        {
            answer.Problems.AddRange(await FindFiltersAsync(channels));
        }
        else if (answer.Problems.Count == 0)
        {
            answer.Obstacles.AddRange(await FindFiltersAsync(channels));
            answer.Obstacles.AddRange(FindObstacles(channels));
            answer.Obstacles.AddRange(await FindGtidObstaclesAsync(gtids.Stage));
            answer.PrivilegedAccounts.AddRange(await ReadPrivilegedAsync());
        }

        return answer;
    }

    public async Task<bool> IsEmptyAsync() => !await HoldsDataAsync() && await ReadChannelsAsync() is [];

    private IEnumerable<string> FindProblems()
    {
        // Earlier MariaDB releases truncate their binary log after a crash.
        var version = settings.Version;
        var isSupported = (settings.IsMariaDb, version.Major, version.Minor) switch
        {
            (false, _, _) => version >= new Version(8, 0, 26),
            (_, 10, 6) => version.Build >= 19,
            (_, 10, 11) => version.Build >= 9,
            _ => version >= new Version(11, 4, 3),
        };
        if (!isSupported)
        {
            yield return $"Version {version} cannot be protected. Upgrade to MySQL 8.0.26, or MariaDB 10.6.19, 10.11.9 or 11.4.3.";
        }

        if (settings.IsMariaDb && !DatabasePrograms.IsIn("", "mariadb-backup"))
        {
            yield return "mariadb-backup is not installed. Install that package, because copies need it.";
        }
    }

    private IEnumerable<string> FindObstacles(List<Channel> channels)
    {
        if (
            running.GetValueOrDefault("wsrep_on") == "ON"
            || running.GetValueOrDefault("group_replication_group_name", "").Length > 0
        )
        {
            yield return "The server belongs to Galera or Group Replication, which gives its own guarantees.";
        }

        if (channels.Count > 1)
        {
            yield return "The server replicates from several sources. A protected replica has only its primary.";
        }

        if (channels.Exists(channel => !channel.IsRunning))
        {
            yield return "Replication is not running. See SHOW REPLICA STATUS there, and start it.";
        }
    }

    // A server that does not replicate yet shows its filters in no channel, and applies them as soon as it does.
    private async Task<List<string>> FindFiltersAsync(List<Channel> channels)
    {
        List<string> obstacles = [];
        var hasGlobalFilters = settings.IsMariaDb
            ? MariaDbFilters.Any(name => running.GetValueOrDefault(name, "").Length > 0)
            : await host.QueryAsync(MySqlFilters) is [_, ..];
        if (channels.Exists(channel => channel.HasFilters))
        {
            obstacles.Add(
                "Replication filters leave rows out. Remove the replicate-* options, and copy the data again."
            );
        }
        else if (hasGlobalFilters)
        {
            obstacles.Add(
                "Replication filters would leave rows out. Remove the replicate-* options, and restart the server."
            );
        }

        var status = settings.IsMariaDb || settings.Version < new Version(8, 2) ? "MASTER" : "BINARY LOG";
        if (
            await host.QueryAsync($"SHOW {status} STATUS") is [[_, _, var logged, var ignored, ..]]
            && $"{logged}{ignored}".Length > 0
        )
        {
            obstacles.Add("The binary log leaves databases out. Remove binlog-do-db and binlog-ignore-db.");
        }

        return obstacles;
    }

    private async Task<List<string>> FindGtidObstaclesAsync(GtidStage stage)
    {
        List<string> obstacles = [];

        // Since MySQL 8.0.21, GTIDs reject no other statements.
        var risks = stage == GtidStage.Off ? await host.QueryAsync(NontransactionalTables) : [];
        if (risks.Count > 0)
        {
            obstacles.Add(
                $"GTIDs reject a transaction that changes both InnoDB and other tables, such as {string.Join(", ", risks.Select(row => row[0]))}. Convert those, or set enforce_gtid_consistency=ON if applications never do that."
            );
        }

        return obstacles;
    }

    private async Task<IEnumerable<string>> ReadPrivilegedAsync()
    {
        var grantees = (await host.QueryAsync(PrivilegedUsers.OfMySql))
            .Where(row => row[^1] == "1")
            .Select(row => row[0]);
        var roles = settings.IsMariaDb ? await host.QueryAsync(PrivilegedUsers.MariaDbRoles) : [];
        return PrivilegedUsers
            .UsersAmong(grantees, running.GetValueOrDefault("hostname", ""))
            .Union(roles.Select(row => row[0]));
    }

    private async Task<bool> HoldsDataAsync() => await host.QueryAsync(CountData) is not [["0"]];

    // MariaDB's statement has two more columns in front.
    private async Task<List<Channel>> ReadChannelsAsync()
    {
        var (statement, skipped) = settings.IsMariaDb ? ("SHOW ALL SLAVES STATUS", 2) : ("SHOW REPLICA STATUS", 0);
        return
        [
            .. (await host.QueryAsync(statement))
                .Select(row => row[skipped..])
                .Select(row => new Channel(
                    Source: row[1],
                    IsRunning: row[10..12] is ["Yes", "Yes"],
                    HasFilters: Array.Exists(row[12..18], filter => filter.Length > 0)
                )),
        ];
    }

    private sealed record Channel(string Source, bool IsRunning, bool HasFilters);
}
