using System.Globalization;
using System.Text;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Accounts;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>The steps of the setup on PostgreSQL. The agent's account is the server's superuser, so none needs root.</summary>
internal sealed class PostgreSqlSetup(AgentOptions options, DatabasePrograms programs, CommandRunner runner)
    : IServerSetup
{
    private const int OldestVersion = 13;
    private const int KeptWalMegabytes = 1024;
    private const int MostSlotMegabytes = 100 * 1024;

    private const string NotRunning =
        $"{LocalSuperuser.NotRunning} If another server has taken its place, as after an upgrade, run 'ham4db-agent refresh' on its host instead.";

    private const string HoldsData = """
        SELECT EXISTS (SELECT FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1'))
            OR EXISTS (SELECT FROM pg_class WHERE oid >= 16384) OR EXISTS (SELECT FROM pg_roles WHERE oid >= 16384)
        """;

    // A standby cannot replay with lower limits, and applications break on a new primary that differs in the rest.
    private static readonly string[] Inherited =
    [
        "max_connections",
        "max_worker_processes",
        "max_wal_senders",
        "max_prepared_transactions",
        "max_locks_per_transaction",
        "max_replication_slots",
        "wal_level",
        "track_commit_timestamp",
        "TimeZone",
        "DateStyle",
        "default_transaction_isolation",
        "standard_conforming_strings",
    ];

    // Protection does not depend on their exact values.
    private static readonly string[] Proposed = [.. Inherited, "wal_keep_size", "max_slot_wal_keep_size"];

    private readonly PostgreSqlServer _server = new(options, programs);
    private readonly HostFiles _files = new(options.HostFolder);
    private readonly LocalSuperuser _sql = new(options, programs, runner);

    private PostgreSqlChosenSettings Chosen => new(_files, _server, _sql);

    private PostgreSqlTakeOver TakeOver => new(_sql, programs.DataFolder, RestartAsync);

    // The server rewrites that file at every start.
    private bool IsStoppedEmpty =>
        !_server.IsRunning
        && File.Exists(_files.EmptyMark)
        && File.GetLastWriteTimeUtc(_files.EmptyMark)
            > File.GetLastWriteTimeUtc(Path.Combine(programs.DataFolder, ServerConfiguration.LastStart));

    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        // Its data directory may be damaged or empty.
        if (request.Step == SetupStep.SetupStandDown)
        {
            await StandDownAsync(request);
            return new();
        }

        if (!File.Exists(Path.Combine(programs.DataFolder, "PG_VERSION")))
        {
            return request.Step == SetupStep.SetupSurvey && File.Exists(_files.EmptyMark)
                ? new()
                : throw new ActionFailedException(
                    $"{programs.DataFolder} holds no server. If the server has moved, start it and run 'ham4db-agent refresh' on its host."
                );
        }

        var version = int.Parse(
            (await File.ReadAllTextAsync(Path.Combine(programs.DataFolder, "PG_VERSION"), cancellationToken)).Split(
                '.'
            )[0],
            CultureInfo.InvariantCulture
        );
        switch (request.Step)
        {
            case SetupStep.SetupSurvey when IsStoppedEmpty:
                return new() { Version = $"{version}" };
            case SetupStep.SetupSurvey when !_server.IsRunning:
                return new() { Version = $"{version}", Problems = { NotRunning } };
            case SetupStep.SetupSurvey:
                return await SurveyAsync(request, version);
            case SetupStep.SetupConfigure:
                await ConfigureAsync(request);
                break;
            case SetupStep.SetupAwaitCopy:
                await AwaitCopyAsync(request);
                break;
            case SetupStep.SetupKeepData:
                await KeepDataAsync(request);
                break;
            case SetupStep.SetupAddAccounts:
                await _sql.QueryAsync(PostgreSqlAccounts.Add(request, version));
                break;
            case SetupStep.SetupDropAccounts:
                await _sql.QueryAsync(PostgreSqlAccounts.Drop(request));
                break;
            case SetupStep.SetupRestoreAccounts:
                await RestoreAccountsAsync(request, version);
                break;
            case SetupStep.SetupTakeOver:
                await TakeOverAsync(request, version);
                break;
            case SetupStep.SetupPreviewSettings:
                return await Chosen.PreviewAsync(request.Chosen);
            case SetupStep.SetupApplySettings:
                await Chosen.ApplyAsync(request.Chosen ?? new());
                break;
            case SetupStep.SetupAddDatabase when request.Database == PoolerAccount.Name:
                await _sql.QueryAsync(PostgreSqlAccounts.AddPooler(request.Owner));
                break;
            case SetupStep.SetupAddDatabase:
                await AddDatabaseAsync(request);
                break;
            case SetupStep.SetupDropSlot:
                await _sql.QueryAsync(
                    $"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_type = 'physical' AND slot_name = {PostgreSqlServer.Quote(request.Slot)}"
                );
                break;
            case SetupStep.SetupReloadCertificate:
                await _sql.QueryAsync("SELECT pg_reload_conf()");
                break;
        }

        return new();
    }

    // Debian keeps these files outside the data directory, so a base backup does not bring them.
    private static void Inherit(string path, IEnumerable<string> lines)
    {
        var kept = $"{path}.before-ham4db";
        if (!File.Exists(kept))
        {
            File.Copy(path, kept);
        }

        Replace(
            path,
            string.Concat(
                lines.Prepend("# What the primary had when this server was added.").Select(line => line + "\n")
            )
        );
    }

    private static void Replace(string path, string text) =>
        DurableFile.Write(path, Encoding.UTF8.GetBytes(text), File.GetUnixFileMode(path));

    private async Task RestoreAccountsAsync(SetupRequest request, int version)
    {
        if (await _sql.QueryAsync("SELECT pg_is_in_recovery()") is not ["f"])
        {
            throw new ActionFailedException("The server is a standby, and gets the roles from its primary.");
        }

        await _sql.QueryAsync(PostgreSqlAccounts.Add(request, version));
    }

    private async Task TakeOverAsync(SetupRequest request, int version)
    {
        await TakeOver.RunAsync();
        await ConfigureAsync(request);
        await Chosen.InheritAsync(Chosen.Read());
        if (await TakeOver.KeepsTargetAsync())
        {
            await RestartAsync();
        }

        await _sql.QueryAsync(PostgreSqlAccounts.Add(request, version));
        if (request.Owner is not null)
        {
            await _sql.QueryAsync(PostgreSqlAccounts.RestoreDatabase(request));
        }
    }

    // A server that has been a member keeps its files. A new one, as after a major upgrade, gets the primary's.
    private async Task StandDownAsync(SetupRequest request)
    {
        var rules = _server.IsRunning ? await _server.ReadSettingAsync("hba_file", CancellationToken.None) : "";
        if (rules.Length > 0 && !AccessRules.HasOwn(await File.ReadAllTextAsync(rules)))
        {
            request.Installs = true;
            await ConfigureAsync(request);
        }

        // A standby that is ahead of its restored source ignores a fast shutdown for a minute.
        await _server.StopAsync(StopMode.StopImmediate, progress: null, CancellationToken.None);
        DurableFile.Write(_files.EmptyMark, [], DurableFile.Private);
    }

    private async Task AddDatabaseAsync(SetupRequest request)
    {
        var owners = await _sql.QueryAsync(
            $"SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = '{request.Database}'"
        );
        if (owners is [var owner] && owner != request.Owner.User)
        {
            throw new ActionFailedException(
                $"The database {request.Database} exists and belongs to {owner}, so a new role would have no privileges in it. Use that role, or omit --database."
            );
        }

        await _sql.QueryAsync(
            request.Confirmed ? PostgreSqlAccounts.RestoreDatabase(request) : PostgreSqlAccounts.AddDatabase(request)
        );
    }

    private async Task<SetupAnswer> SurveyAsync(SetupRequest request, int version)
    {
        if (version < OldestVersion)
        {
            return new()
            {
                Problems =
                {
                    $"Version {version} cannot be protected. Upgrade to PostgreSQL {OldestVersion} or later.",
                },
            };
        }

        var running = await _sql.ReadSettingsAsync();
        var missing = FindMissing(request, running);
        var isReplica = await _sql.QueryAsync("SELECT pg_is_in_recovery()") is ["t"];
        var sources = await _sql.QueryAsync("SELECT sender_host FROM pg_stat_wal_receiver");
        var areListed = await _sql.QueryAsync("SELECT sync_priority > 0 FROM pg_stat_replication");
        string[] stopped = ["The standby does not stream from a primary. See its log, and start its replication."];
        return new()
        {
            Version = $"{version}",
            HoldsData = await _sql.QueryAsync(HoldsData) is not ["f"],
            IsReplica = isReplica,
            IsRestoring = await TakeOver.IsRestoringAsync(),
            Sources = { sources },
            Obstacles =
            {
                isReplica && sources.Length == 0 ? stopped : [],
                PatroniRemains.FindObstacles(await _sql.QueryAsync(PatroniRemains.FindSessions) is [_, ..]),
            },
            PrivilegedAccounts = { await _sql.QueryAsync(PrivilegedUsers.OfPostgreSql) },
            RestartsFirst = isReplica && missing.Exists(setting => setting.Name == "listen_addresses"),
            Slot = isReplica ? running["primary_slot_name"].Value : "",
            IsInstalled = running["ssl_cert_file"].Value == _files.Certificate,
            IsWritable = !isReplica && running["default_transaction_read_only"].Value == "off",
            CommitsWait = !isReplica && running["synchronous_standby_names"].Value.Length > 0,
            ListedStandbys = (uint)areListed.Count(row => row == "t"),
            UnlistedStandbys = (uint)areListed.Count(row => row == "f"),
            Accounts = { await _sql.QueryAsync("SELECT rolname FROM pg_roles") },
            Changes = { missing.Select(setting => $"{setting.Name}={setting.Value}"), "Ham4Db's lines in pg_hba.conf" },
            NeedsRestart = missing.Exists(setting => running[setting.Name].NeedsRestart),
            Shared = new()
            {
                Inherited = { Inherited.ToDictionary(name => name, name => running[name].Value) },
                AccessRules = { AccessRules.RulesIn(await File.ReadAllTextAsync(running["hba_file"].Value)) },
                UserMaps = { AccessRules.RulesIn(await File.ReadAllTextAsync(running["ident_file"].Value)) },
                Chosen = Chosen.Read(),
            },
        };
    }

    private List<(string Name, string Value)> FindMissing(
        SetupRequest request,
        Dictionary<string, PostgreSqlSetting> running
    )
    {
        List<(string Name, string Value)> wanted = [("fsync", "on"), ("full_page_writes", "on"), ("hot_standby", "on")];
        if (running["synchronous_commit"].Value != "remote_apply")
        {
            wanted.Add(("synchronous_commit", "on"));
        }

        // pg_rewind needs one of the two.
        if (running["data_checksums"].Value == "off")
        {
            wanted.Add(("wal_log_hints", "on"));
        }

        if (long.Parse(running["wal_keep_size"].Value, CultureInfo.InvariantCulture) < KeptWalMegabytes)
        {
            wanted.Add(("wal_keep_size", $"{KeptWalMegabytes}"));
        }

        // Debian calls every server "15/main", Patroni gives them all its scope, and commits wait for standbys by name.
        var isUnnamed =
            running["cluster_name"] is { Value: "" } or { IsFromCommandLine: true }
            || running["cluster_name"].Value.Contains('/');
        var streamsByName =
            running["primary_conninfo"].Value is { Length: > 0 } source
            && !source.Contains("application_name", StringComparison.Ordinal);
        if (request.Installs || (isUnnamed && !(request.KeepsName && streamsByName)))
        {
            wanted.Add(("cluster_name", options.NodeName));
        }

        if (request.Installs)
        {
            wanted.AddRange([
                ("listen_addresses", "*"),
                ("ssl", "on"),
                ("ssl_cert_file", _files.Certificate),
                ("ssl_key_file", _files.Key),
            ]);
        }
        else if (running["listen_addresses"].Value is "localhost" or "127.0.0.1" or "")
        {
            // Tutorials open only the primary to other hosts.
            wanted.Add(("listen_addresses", "*"));
        }

        // The managers retain WAL for members and backup tools only on a server that limits it.
        if (request.Installs && running["max_slot_wal_keep_size"].Value == "-1")
        {
            var megabytes = new DriveInfo(Path.Combine(programs.DataFolder, "pg_wal")).TotalSize >> 20;
            wanted.Add(("max_slot_wal_keep_size", $"{Math.Clamp(megabytes / 5, KeptWalMegabytes, MostSlotMegabytes)}"));
        }

        var inherited = request.Shared?.Inherited.Where(setting => Inherited.Contains(setting.Key)) ?? [];
        wanted.AddRange(inherited.Select(setting => (setting.Key, setting.Value)));
        var chosen = (request.Shared?.Chosen ?? Chosen.Read()).Values.Keys;
        return wanted.FindAll(setting =>
            running[setting.Name].Value != setting.Value
            && !(Proposed.Contains(setting.Name) && chosen.Contains(setting.Name, StringComparer.OrdinalIgnoreCase))
        );
    }

    private async Task ConfigureAsync(SetupRequest request)
    {
        var running = await _sql.ReadSettingsAsync();
        var missing = FindMissing(request, running);
        var rules = running["hba_file"].Value;
        if (request.Shared is { AccessRules.Count: > 0 } primary)
        {
            Inherit(rules, primary.AccessRules);
            Inherit(running["ident_file"].Value, primary.UserMaps);
        }

        Replace(rules, AccessRules.Admit(await File.ReadAllTextAsync(rules), request.Installs));
        if (request.Shared is { } shared)
        {
            await Chosen.InheritAsync(shared.Chosen ?? new());
        }

        // The main file gets them all, or ALTER SYSTEM RESET ALL would take the certificate and lock the managers out.
        var written = missing.FindAll(setting =>
            request.Installs && MainSettings.TrySet(running, setting.Name, setting.Value)
        );

        // ALTER SYSTEM would outrank every later edit of the files.
        var proposed = written.Where(setting => Proposed.Contains(setting.Name));
        var connInfo = running["primary_conninfo"].Value;
        (string Name, string Value)[] renamed = StandbySource.Rename(connInfo, request.SourceNames) is { } source
            ? [("primary_conninfo", source)]
            : [];
        StandbySource.WidenPassword(connInfo);
        PatroniRemains.MergeSettings(running["config_file"].Value);
        await _sql.QueryAsync([
            .. missing
                .Except(proposed)
                .Concat(renamed)
                .Select(setting => $"ALTER SYSTEM SET {setting.Name} = {PostgreSqlServer.Quote(setting.Value)}"),
            "SELECT pg_reload_conf()",
        ]);

        // A request that is repeated or late finds nothing missing, so it restarts nothing.
        if (request.Restarts && missing.Exists(setting => running[setting.Name].NeedsRestart))
        {
            await RestartAsync();
        }
    }

    private async Task RestartAsync()
    {
        await _server.StopAsync(StopMode.StopFast, progress: null, CancellationToken.None);
        await _server.StartAsync(progress: null, CancellationToken.None);
    }

    // A standby gets new passwords only by streaming. PostgreSQL itself refuses a source with another history.
    private async Task KeepDataAsync(SetupRequest request)
    {
        if (await _sql.QueryAsync("SELECT pg_is_in_recovery()") is not ["t"])
        {
            throw new ActionFailedException("The server is not a standby, so it was not changed.");
        }

        // A clone has the name and the slot of its original, so it keeps only the other settings of its connection.
        var former = (await _sql.ReadSettingsAsync())["primary_conninfo"].Value;
        var source = new ActRequest { SourceHost = request.SourceHost, SourcePort = request.SourcePort };
        var connection = StandbySettings.Connection(options, source, own: "", sources: former);
        await _sql.QueryAsync([
            $"ALTER SYSTEM SET primary_conninfo = {PostgreSqlServer.Quote(connection)}",
            "ALTER SYSTEM SET primary_slot_name = ''",
            "SELECT pg_reload_conf()",
        ]);
        await ConfigureAsync(request);
    }

    private async Task AwaitCopyAsync(SetupRequest request)
    {
        if (IsStoppedEmpty)
        {
            await _server.StartAsync(progress: null, CancellationToken.None);
        }

        var isEmpty =
            await _sql.QueryAsync(HoldsData) is ["f"] && await _sql.QueryAsync("SELECT pg_is_in_recovery()") is ["f"];
        if (!isEmpty && !request.Confirmed)
        {
            throw new ActionFailedException("The server holds data or replicates, so it was not changed.");
        }

        await ConfigureAsync(request);
        await _server.StopAsync(StopMode.StopFast, progress: null, CancellationToken.None);
        DurableFile.Write(_files.EmptyMark, [], DurableFile.Private);
    }
}
