using System.Globalization;
using System.Text;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>The steps of the setup on PostgreSQL. The agent's account is the server's superuser, so none needs root.</summary>
internal sealed class PostgreSqlSetup(AgentOptions options, DatabasePrograms programs, CommandRunner runner)
    : IServerSetup
{
    private const int OldestVersion = 13;
    private const int KeptWalMegabytes = 1024;
    private const int MostSlotMegabytes = 100 * 1024;

    // A password's verifier stays out of the log and the statistics too.
    private const string Preamble =
        "SET log_statement = none; SET log_min_error_statement = panic; SET log_min_duration_statement = -1; SET client_min_messages = error; SET pg_stat_statements.track = none;";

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

    private readonly PostgreSqlServer _server = new(options, programs);
    private readonly HostFiles _files = new(options.HostFolder);

    // The server rewrites that file at every start.
    private bool IsStoppedEmpty =>
        !_server.IsRunning
        && File.Exists(_files.EmptyMark)
        && File.GetLastWriteTimeUtc(_files.EmptyMark)
            > File.GetLastWriteTimeUtc(Path.Combine(programs.DataFolder, ServerConfiguration.LastStart));

    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken)
    {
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
            case SetupStep.SetupSurvey:
                return await SurveyAsync(request, version);
            case SetupStep.SetupConfigure:
                await ConfigureAsync(request);
                break;
            case SetupStep.SetupAwaitCopy:
                await AwaitCopyAsync(request);
                break;
            case SetupStep.SetupAddAccounts:
                await QueryAsync(PostgreSqlAccounts.Add(request, version));
                break;
            case SetupStep.SetupDropAccounts:
                await QueryAsync(PostgreSqlAccounts.Drop(request));
                break;
            case SetupStep.SetupAddDatabase:
                await QueryAsync(PostgreSqlAccounts.AddDatabase(request));
                break;
            case SetupStep.SetupDropSlot:
                await QueryAsync(
                    $"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_type = 'physical' AND slot_name = {PostgreSqlServer.Quote(request.Slot)}"
                );
                break;
            case SetupStep.SetupReloadCertificate:
                await QueryAsync("SELECT pg_reload_conf()");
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

        var running = await ReadSettingsAsync();
        var missing = FindMissing(request, running);
        var isReplica = await QueryAsync("SELECT pg_is_in_recovery()") is ["t"];
        return new()
        {
            Version = $"{version}",
            HoldsData = await QueryAsync(HoldsData) is not ["f"],
            IsReplica = isReplica,
            Sources = { await QueryAsync("SELECT sender_host FROM pg_stat_wal_receiver") },
            Slot = isReplica ? running["primary_slot_name"].Value : "",
            IsInstalled = running["ssl_cert_file"].Value == _files.Certificate,
            IsWritable = !isReplica && running["default_transaction_read_only"].Value == "off",
            CommitsWait = !isReplica && running["synchronous_standby_names"].Value.Length > 0,
            Accounts = { await QueryAsync("SELECT rolname FROM pg_roles") },
            Changes = { missing.Select(setting => $"{setting.Name}={setting.Value}"), "Ham4Db's lines in pg_hba.conf" },
            NeedsRestart = missing.Exists(setting => running[setting.Name].NeedsRestart),
            Shared = new()
            {
                Inherited = { Inherited.ToDictionary(name => name, name => running[name].Value) },
                AccessRules = { AccessRules.RulesIn(await File.ReadAllTextAsync(running["hba_file"].Value)) },
                UserMaps = { AccessRules.RulesIn(await File.ReadAllTextAsync(running["ident_file"].Value)) },
            },
        };
    }

    private List<(string Name, string Value)> FindMissing(SetupRequest request, Dictionary<string, Setting> running)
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

        // Debian calls every server "15/main", and commits wait for standbys by name.
        var isUnnamed = running["cluster_name"].Value is "" || running["cluster_name"].Value.Contains('/');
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

        // The managers retain WAL for members and backup tools only on a server that limits it.
        if (request.Installs && running["max_slot_wal_keep_size"].Value == "-1")
        {
            var megabytes = new DriveInfo(Path.Combine(programs.DataFolder, "pg_wal")).TotalSize >> 20;
            wanted.Add(("max_slot_wal_keep_size", $"{Math.Clamp(megabytes / 5, KeptWalMegabytes, MostSlotMegabytes)}"));
        }
        var inherited = request.Shared?.Inherited.Where(setting => Inherited.Contains(setting.Key)) ?? [];
        wanted.AddRange(inherited.Select(setting => (setting.Key, setting.Value)));
        return wanted.FindAll(setting => running[setting.Name].Value != setting.Value);
    }

    private async Task ConfigureAsync(SetupRequest request)
    {
        var running = await ReadSettingsAsync();
        var missing = FindMissing(request, running);
        var rules = running["hba_file"].Value;
        if (request.Shared is { AccessRules.Count: > 0 } primary)
        {
            Inherit(rules, primary.AccessRules);
            Inherit(running["ident_file"].Value, primary.UserMaps);
        }

        Replace(rules, AccessRules.Admit(await File.ReadAllTextAsync(rules), request.Installs));
        await QueryAsync([
            .. missing.Select(setting => $"ALTER SYSTEM SET {setting.Name} = {PostgreSqlServer.Quote(setting.Value)}"),
            "SELECT pg_reload_conf()",
        ]);

        // A request that is repeated or late finds nothing missing, so it restarts nothing.
        if (request.Restarts && missing.Exists(setting => running[setting.Name].NeedsRestart))
        {
            await _server.StopAsync(StopMode.StopFast, progress: null, CancellationToken.None);
            await _server.StartAsync(progress: null, CancellationToken.None);
        }
    }

    private async Task AwaitCopyAsync(SetupRequest request)
    {
        if (IsStoppedEmpty)
        {
            await _server.StartAsync(progress: null, CancellationToken.None);
        }

        var isEmpty = await QueryAsync(HoldsData) is ["f"] && await QueryAsync("SELECT pg_is_in_recovery()") is ["f"];
        if (!isEmpty && !request.Confirmed)
        {
            throw new ActionFailedException("The server holds data or replicates, so it was not changed.");
        }

        await ConfigureAsync(request);
        await _server.StopAsync(StopMode.StopFast, progress: null, CancellationToken.None);
        DurableFile.Write(_files.EmptyMark, [], DurableFile.Private);
    }

    private async Task<Dictionary<string, Setting>> ReadSettingsAsync()
    {
        var rows = await QueryAsync(
            @"SELECT name, context = 'postmaster', translate(setting, E'\n', ' ') FROM pg_settings"
        );
        return rows.Select(row => row.Split('|', 3))
            .ToDictionary(row => row[0], row => new Setting(row[2], NeedsRestart: row[1] == "t"));
    }

    // The statements go through standard input, because every user of the host can read a program's arguments.
    private async Task<string[]> QueryAsync(params IEnumerable<string> statements)
    {
        var postmaster = Postmaster.Read(programs.DataFolder);
        if (!postmaster.Process.Alive)
        {
            throw new ActionFailedException("The server is not running. Start it.");
        }

        var script = string.Join(
            '\n',
            statements
                .Select(statement =>
                    statement.EndsWith(@"\gexec", StringComparison.Ordinal) ? statement : statement + ";"
                )
                .Prepend(Preamble)
        );
        string[] arguments =
        [
            "-X",
            "-A",
            "-t",
            "-q",
            "-w",
            "-v",
            "ON_ERROR_STOP=1",
            "-v",
            "VERBOSITY=terse",
            "-h",
            postmaster.SocketFolder ?? "",
            "-p",
            $"{postmaster.Port}",
            "-U",
            Environment.UserName,
            "-d",
            "postgres",
        ];
        var command = programs.CommandFor("psql", arguments, options.Database.ActionTimeout) with
        {
            StartsNothing = true,
            WriteInput = (input, token) => input.WriteAsync(Encoding.UTF8.GetBytes(script + "\n"), token).AsTask(),
        };
        var result = await runner.RunAsync(command, CancellationToken.None);
        return result.Succeeded
            ? result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            : throw new ActionFailedException("psql", result with { Output = "" });
    }

    private sealed record Setting(string Value, bool NeedsRestart);
}
