using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;
using MySqlConnector;

namespace Ham4Db.Agent.Joining;

/// <summary>The steps of the setup on MySQL and MariaDB. They run as root, in <see cref="RootHelper"/>.</summary>
internal sealed class MySqlSetup(MySqlHost host) : IServerSetup
{
    private const string CountData = """
        SELECT (SELECT COUNT(*) FROM information_schema.SCHEMATA
                WHERE SCHEMA_NAME NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'test'))
             + (SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'test')
        """;

    // The server reads option files in the order of their names, so this one overrides Ham4Db's other one.
    private string PlacementFile => Path.Combine(Path.GetDirectoryName(host.OptionFile)!, "zzz-ham4db-placement.cnf");

    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        if (request.Step is SetupStep.SetupStart or SetupStep.SetupStop)
        {
            await SystemSetup.RunAsync("systemctl", request.Step == SetupStep.SetupStart ? "start" : "stop", host.Unit);
            return new();
        }

        var running = await host.ReadVariablesAsync();
        var settings = new MySqlSettings(host, running, request.Installs);
        var version = Version.Parse(running["version"].Split('-')[0]);
        var accounts = new MySqlAccounts(settings.IsMariaDb, version, new(running));
        switch (request.Step)
        {
            case SetupStep.SetupSurvey:
                return await SurveyAsync(request, running, settings, version);
            case SetupStep.SetupConfigure:
                await ReloadCertificateAsync(settings);
                await ConfigureAsync(request.Installs, request.Restarts, settings);
                break;
            case SetupStep.SetupStartAcknowledging:
                File.Delete(PlacementFile);
                break;
            case SetupStep.SetupStartWithoutAcknowledging:
                await ReplaceAsync(PlacementFile, settings.ToPlacementFile());
                break;
            case SetupStep.SetupAwaitCopy:
                await AwaitCopyAsync(request, running, settings, accounts);
                break;
            case SetupStep.SetupAddAccounts:
                await WriteAsync(running, accounts.Add(request));
                break;
            case SetupStep.SetupDropAccounts:
                await WriteAsync(running, accounts.Drop(request));
                await DisconnectAsync(request.Replica.User);
                break;
            case SetupStep.SetupAddDatabase:
                await WriteAsync(running, accounts.AddDatabase(request));
                break;
            case SetupStep.SetupReloadCertificate:
                await ReloadCertificateAsync(settings);
                break;
        }

        return new();
    }

    /// <summary>Some hosts give the directory of the option files to the database account.</summary>
    /// <returns>The file's former text; null if it is new.</returns>
    private static async Task<string?> ReplaceAsync(string optionFile, string text)
    {
        var former = ForeignFiles.ReadUnlinked(optionFile);
        await SystemSetup.WriteAsync(optionFile, text, SystemSetup.ForAll);
        return former;
    }

    // Earlier MariaDB releases truncate their binary log after a crash.
    private static bool IsSupported(Version version, bool isMariaDb) =>
        !isMariaDb
            ? version >= new Version(8, 0, 26)
            : (version.Major, version.Minor) switch
            {
                (10, 6) => version.Build >= 19,
                (10, 11) => version.Build >= 9,
                _ => version >= new Version(11, 4, 3),
            };

    private async Task<SetupAnswer> SurveyAsync(
        SetupRequest request,
        Dictionary<string, string> running,
        MySqlSettings settings,
        Version version
    )
    {
        var missing = settings.Missing.ToList();
        var sources = await ReadSourcesAsync(settings.IsMariaDb);
        var answer = new SetupAnswer
        {
            Version = version.ToString(2),
            HoldsData = await HoldsDataAsync(),
            IsReplica = sources.Count > 0,
            Sources = { sources },
            IsWritable = running["read_only"] == "OFF",
            Accounts = { (await host.QueryAsync("SELECT DISTINCT User FROM mysql.user")).Select(row => row[0]) },
            Changes = { missing.Select(setting => $"{setting.Name}={setting.Value}") },
            Shared = settings.Shared,
            IsInstalled = settings.IsInstalled,
            NeedsRestart = !settings.CanCopy || !missing.TrueForAll(settings.CanSetOnline),
        };
        if (!File.Exists(host.OptionFile))
        {
            answer.Changes.Add("start read-only");
        }

        if (!IsSupported(version, settings.IsMariaDb))
        {
            answer.Problems.Add(
                $"Version {version} cannot be protected. Upgrade to MySQL 8.0.26, or MariaDB 10.6.19, 10.11.9 or 11.4.3."
            );
        }

        if (settings.IsMariaDb && !DatabasePrograms.IsIn("", "mariadb-backup"))
        {
            answer.Problems.Add("mariadb-backup is not installed. Install that package, because copies need it.");
        }

        if (!request.Installs && running.GetValueOrDefault("gtid_mode", "ON") != "ON")
        {
            answer.Problems.Add(
                "gtid_mode is not ON. Enable GTIDs first, because they can reject statements that an application uses."
            );
        }

        return answer;
    }

    private async Task ReloadCertificateAsync(MySqlSettings settings)
    {
        if (settings.IsInstalled)
        {
            await host.QueryAsync(settings.IsMariaDb ? "FLUSH LOCAL SSL" : "ALTER INSTANCE RELOAD TLS");
        }
    }

    private async Task<bool> HoldsDataAsync() => await host.QueryAsync(CountData) is not [["0"]];

    private async Task<List<string>> ReadSourcesAsync(bool isMariaDb)
    {
        var (statement, hostColumn) = isMariaDb ? ("SHOW ALL SLAVES STATUS", 3) : ("SHOW REPLICA STATUS", 1);
        return [.. (await host.QueryAsync(statement)).Select(row => row[hostColumn])];
    }

    // root overrides read_only, and a write anywhere but on the primary would make that server diverge.
    private async Task WriteAsync(Dictionary<string, string> running, IEnumerable<string> statements)
    {
        if (running["read_only"] != "OFF")
        {
            throw new ActionFailedException("The server is read-only, so no account was changed.");
        }

        await host.QueryAsync(string.Join("; ", statements));
    }

    // A removed server keeps replicating over its open connection, although its account is gone.
    private async Task DisconnectAsync(string user)
    {
        foreach (
            var row in await host.QueryAsync($"SELECT ID FROM information_schema.PROCESSLIST WHERE USER = '{user}'")
        )
        {
            try
            {
                await host.QueryAsync($"KILL {row[0]}");
            }
            catch (ActionFailedException exception)
                when (exception.InnerException is MySqlException { ErrorCode: MySqlErrorCode.NoSuchThread })
            {
                // It has just ended.
            }
        }
    }

    private async Task AwaitCopyAsync(
        SetupRequest request,
        Dictionary<string, string> running,
        MySqlSettings settings,
        MySqlAccounts accounts
    )
    {
        if (!request.Confirmed && (await HoldsDataAsync() || await ReadSourcesAsync(settings.IsMariaDb) is not []))
        {
            throw new ActionFailedException("The server holds data or replicates, so it was not changed.");
        }

        // The agent must log in before the copy brings its account.
        string[] unlock =
            running.GetValueOrDefault("super_read_only") == "ON" ? ["SET GLOBAL super_read_only = OFF"] : [];
        await host.QueryAsync(
            string.Join("; ", [.. unlock, "SET SESSION sql_log_bin = 0", .. accounts.AddAgent(request)])
        );
        await ConfigureAsync(installs: true, restarts: true, settings);

        // These take effect on the copy, which has the primary's named time zones.
        var inherited = Path.Combine(Path.GetDirectoryName(host.OptionFile)!, "zy-ham4db-inherited.cnf");
        await ReplaceAsync(inherited, MySqlSettings.ToOptionFile(request.Shared ?? new()));
    }

    private async Task ConfigureAsync(bool installs, bool restarts, MySqlSettings settings)
    {
        var before = await ReplaceAsync(host.OptionFile, settings.ToOptionFile());

        // That unit would let any client start a fenced server. Most servers do not have it.
        await SystemSetup.TryAsync(new("systemctl", ["disable", "--now", Path.ChangeExtension(host.Unit, "socket")]));
        await SystemSetup.RunAsync("systemctl", "enable", "--quiet", host.Unit);
        var missing = settings.Missing.ToList();
        foreach (var setting in missing.Where(settings.CanSetOnline))
        {
            await host.QueryAsync($"SET GLOBAL {setting.Name} = {setting.Value}");
        }

        // A request that is repeated or late finds nothing missing, so it restarts nothing.
        if (!restarts || (settings.CanCopy && missing.TrueForAll(settings.CanSetOnline)))
        {
            return;
        }

        await RestartAsync(before);
        var overridden = new MySqlSettings(host, await host.ReadVariablesAsync(), installs)
            .Missing.Select(setting => setting.Name)
            .ToList();
        if (overridden.Count > 0)
        {
            throw new ActionFailedException(
                $"The server has restarted without these settings of {host.OptionFile}: {string.Join(", ", overridden)}. Remove what overrides them."
            );
        }
    }

    private async Task RestartAsync(string? formerOptions)
    {
        var (code, _) = await SystemSetup.TryAsync(new("systemctl", ["restart", host.Unit]));
        if (code == 0)
        {
            return;
        }

        await ReplaceAsync(host.OptionFile, formerOptions ?? "");
        await SystemSetup.TryAsync(new("systemctl", ["restart", host.Unit]));
        throw new ActionFailedException(
            $"The server did not start with the new settings, so the old ones are back. See 'journalctl -u {host.Unit}'."
        );
    }
}
