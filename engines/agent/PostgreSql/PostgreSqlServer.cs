using System.Globalization;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Starts, stops and queries the local server with PostgreSQL's own programs.</summary>
internal sealed class PostgreSqlServer(AgentOptions options, DatabasePrograms programs)
{
    // A stuck child process would delay an immediate shutdown by five seconds.
    private static readonly TimeSpan QuitPatience = TimeSpan.FromMilliseconds(250);

    private readonly DatabaseOptions _database = options.Database;
    private readonly ServerConfiguration _configuration = new(options.Database, options.StateFolder);

    public bool IsRunning => Postmaster.Read(programs.DataFolder).Process.Alive;

    public SettingFiles Settings => _configuration.Settings;

    public static string[] SqlArguments(string connInfo, string sql) =>
        ["-X", "-A", "-t", "-q", "-v", "ON_ERROR_STOP=1", "-d", connInfo, "-c", sql];

    public string[] SqlArguments(string sql) =>
        SqlArguments(
            ConnInfo.Build(
                (
                    "host",
                    _database.SocketFolder.Length > 0
                        ? _database.SocketFolder
                        : Postmaster.Read(programs.DataFolder).SocketFolder ?? ""
                ),
                (
                    "port",
                    (Postmaster.Read(programs.DataFolder).Port ?? _database.Port).ToString(CultureInfo.InvariantCulture)
                ),
                ("user", _database.ManagerUser),
                ("dbname", "postgres"),
                ("passfile", _database.PassFile),
                ("application_name", "ham4db-agent"),
                ("options", ConnInfo.SessionOptions),
                ("connect_timeout", "5")
            ),
            sql
        );

    /// <returns>What it answered.</returns>
    /// <exception cref="ActionFailedException">The database did not answer.</exception>
    public async Task<string> SqlAsync(string sql, CancellationToken cancellationToken) =>
        (await programs.DoAsync("psql", SqlArguments(sql), null, cancellationToken)).Output.Trim();

    public static string Quote(string value) => $"'{value.Replace("'", "''", StringComparison.Ordinal)}'";

    /// <summary>A setting from the configuration files, even if the server is down; empty if they cannot be read.</summary>
    public async Task<string> ReadSettingAsync(string name, CancellationToken cancellationToken)
    {
        var result = await programs.TryAsync(
            "postgres",
            ["-C", name, "-D", programs.DataFolder, .. _configuration.ForServer],
            _database.ActionTimeout,
            cancellationToken
        );
        return result.TimedOut ? throw new ActionFailedException("postgres", result) : result.Output.Trim();
    }

    /// <summary>What the server would make of a value, in the setting's base unit.</summary>
    /// <exception cref="ActionFailedException">It does not know the setting, or refuses the value.</exception>
    public async Task<string> TrySettingAsync(string name, string value)
    {
        var result = await programs.TryAsync(
            "postgres",
            ["-C", name, "-D", programs.DataFolder, .. _configuration.ForServer, "-c", $"{name}={value}"],
            _database.ActionTimeout,
            CancellationToken.None
        );
        var reasons = result
            .Error.Split('\n')
            .Select(line => line.Split(":  ", 2))
            .Where(parts => parts.Length == 2)
            .Select(parts => parts[1].TrimEnd('.'));
        return result.Succeeded
            ? result.Output.Trim()
            : throw new ActionFailedException($"The server refuses the value of {name}: {string.Join("; ", reasons)}.");
    }

    public Task StartAsync(IActionProgress? progress, CancellationToken cancellationToken) =>
        StartAsync(HowToStart(), progress, cancellationToken);

    public async Task StartAsync(
        (string Program, IReadOnlyList<string> Arguments) command,
        IActionProgress? progress,
        CancellationToken cancellationToken
    )
    {
        await PostgreSqlStart.PrepareAsync(options);
        if (await TryServiceManagerAsync(cancellationToken))
        {
            return;
        }

        var log = new StartLog(_database);
        try
        {
            await programs
                .With(_configuration.ReadVariables())
                .DoAsync(command.Program, command.Arguments, progress, cancellationToken);
        }
        catch (ActionFailedException e)
            when (e.Result is { TimedOut: false } result && log.FindCause(result.Error) is { } cause)
        {
            throw new ActionFailedException(
                command.Program,
                result with
                {
                    // Managers recognize a failed start by these words of pg_ctl.
                    Error = $"could not start server: {cause}",
                }
            );
        }
    }

    public async Task StopAsync(StopMode mode, IActionProgress? progress, CancellationToken cancellationToken)
    {
        if (!Postmaster.Read(programs.DataFolder).Process.Alive)
        {
            return;
        }
        var seconds = ((int)_database.ActionTimeout.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        await programs.DoAsync(
            "pg_ctl",
            [
                "stop",
                "-D",
                programs.DataFolder,
                "-m",
                mode == StopMode.StopImmediate ? "immediate" : "fast",
                "-w",
                "-t",
                seconds,
                "-s",
            ],
            progress,
            cancellationToken
        );
    }

    /// <summary>Stops a server that a service manager or an operator has started in the middle of a rebuild.</summary>
    public Task EnsureStoppedAsync(CancellationToken cancellationToken) =>
        IsRunning ? StopHardAsync(cancellationToken) : Task.CompletedTask;

    public Task StopHardAsync(CancellationToken cancellationToken) =>
        HardStop.RunAsync(
            programs.DataFolder,
            (limit, token) =>
                programs.TryAsync(
                    "pg_ctl",
                    ["stop", "-D", programs.DataFolder, "-m", "immediate", "-w", "-s"],
                    limit < QuitPatience ? limit : QuitPatience,
                    token
                ),
            options.Fencing.StopTimeout,
            cancellationToken
        );

    public (string Program, IReadOnlyList<string> Arguments) HowToStart() =>
        _configuration.StartWith(((int)_database.ActionTimeout.TotalSeconds).ToString(CultureInfo.InvariantCulture));

    // After a failure, the direct start either works or names the cause, which a service manager does not.
    private async Task<bool> TryServiceManagerAsync(CancellationToken cancellationToken)
    {
        if (_database.StartCommand is not [var program, ..] || IsRunning)
        {
            return false;
        }

        var command = new Command(program, [.. _database.StartCommand.Skip(1)], _database.ActionTimeout)
        {
            Setting = "Database:StartCommand",
            EndsChildren = false,
        };
        var result = await programs.RunAsync(command, cancellationToken);
        return result.TimedOut ? throw new ActionFailedException(program, result) : IsRunning;
    }
}
