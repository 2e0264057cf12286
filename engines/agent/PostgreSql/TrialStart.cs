using System.Globalization;
using System.Text.RegularExpressions;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>
/// Finds errors that a running server tolerates and a starting one does not. A postmaster in a temporary directory loads
/// the server's libraries, certificates and pg_hba.conf, and then exits because it has no WAL. Unlike pg_hba_file_rules,
/// this needs no database privilege.
/// </summary>
internal sealed partial class TrialStart(DatabasePrograms programs, ServerConfiguration configuration)
{
    private const string Passphrase = "ssl_passphrase_command";
    private const string HotStandby = "hot_standby";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly string[] Files =
    [
        "hba_file",
        "ssl_cert_file",
        "ssl_key_file",
        "ssl_ca_file",
        "ssl_crl_file",
    ];
    private static readonly string[] Loaded = ["ssl", "shared_preload_libraries", "dynamic_library_path"];

    /// <summary>The settings in which a standby must not be lower than its primary.</summary>
    public static readonly string[] Limits =
    [
        "max_connections",
        "max_worker_processes",
        "max_wal_senders",
        "max_prepared_transactions",
        "max_locks_per_transaction",
    ];

    /// <returns>Null if the trial failed for a reason that says nothing about the server.</returns>
    public async Task<NextStart?> RunAsync(CancellationToken cancellationToken)
    {
        // This also compiles the reader before the write stop needs it.
        string[] standbyOnly = configuration.Settings.Read().ContainsKey(HotStandby) ? [HotStandby] : [];
        Dictionary<string, string> settings = [];
        foreach (var name in Files.Concat(Loaded).Concat(Limits).Concat(standbyOnly).Append(Passphrase))
        {
            var read = await programs.TryAsync(
                "postgres",
                ["-C", name, "-D", programs.DataFolder, .. configuration.StartOptions],
                Timeout,
                cancellationToken
            );
            if (!read.Succeeded)
            {
                return FindProblem(read);
            }
            settings[name] = read.Output.Trim();
        }

        if (settings.GetValueOrDefault(HotStandby) == "off")
        {
            return new() { Problem = "hot_standby is off, so it would refuse all connections as a standby" };
        }

        try
        {
            var trial = await StartAsync(settings, cancellationToken);
            var hasLoadedAll = trial.Error.Contains("required WAL directory", StringComparison.Ordinal);
            var start = hasLoadedAll ? new NextStart() : FindProblem(trial);
            start?.StandbyLimits.Add(
                Limits.ToDictionary(name => name, name => int.Parse(settings[name], CultureInfo.InvariantCulture))
            );
            return start;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static NextStart? FindProblem(CommandResult result)
    {
        var messages = MessagePattern.Matches(result.Error).Select(match => match.Groups[1].Value);
        return ProblemPattern.IsMatch(result.Error)
            ? new() { Problem = string.Join("; ", messages.TakeLast(3)) }
            : null;
    }

    private async Task<CommandResult> StartAsync(
        Dictionary<string, string> settings,
        CancellationToken cancellationToken
    )
    {
        var folder = Directory.CreateTempSubdirectory("ham4db-");
        try
        {
            folder.CreateSubdirectory("global");
            folder.CreateSubdirectory("pg_notify");
            folder.CreateSubdirectory("pg_tblspc");
            foreach (var file in new[] { "PG_VERSION", "global/pg_control" })
            {
                File.Copy(Path.Combine(programs.DataFolder, file), Path.Combine(folder.FullName, file));
            }
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "postgresql.conf"), "", cancellationToken);
            if (Environment.IsPrivilegedProcess)
            {
                // An agent that runs as root has wrappers that run the programs as the owner of the instance.
                await programs.TryAsync(
                    "/bin/chown",
                    ["-R", $"--reference={programs.DataFolder}", folder.FullName],
                    Timeout,
                    cancellationToken
                );
            }

            List<string> arguments =
            [
                "-D",
                folder.FullName,
                $"--unix_socket_directories={folder.FullName}",
                "--listen_addresses=",
                "--shared_buffers=1MB",
                "--huge_pages=off",
                // Each must hold two WAL segments of the largest size.
                "--min_wal_size=2GB",
                "--max_wal_size=2GB",
                .. Loaded.Select(name => $"--{name}={settings[name]}"),
                .. Files
                    .Where(name => settings[name].Length > 0)
                    .Select(name => $"--{name}={Path.Combine(programs.DataFolder, settings[name])}"),
            ];

            // The command may prompt a person.
            if (settings[Passphrase].Length > 0)
            {
                arguments.Add("--ssl=off");
            }
            return await programs.TryAsync("postgres", arguments, Timeout, CancellationToken.None);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [GeneratedRegex(
        "FATAL: .*(configuration file|could not load|could not access file|incompatible library|private key)",
        RegexOptions.None,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex ProblemPattern { get; }

    [GeneratedRegex(
        "(?:LOG|CONTEXT|FATAL):  (?!skipping |could not open directory |starting |listening |database system )(.+)",
        RegexOptions.None,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex MessagePattern { get; }
}
