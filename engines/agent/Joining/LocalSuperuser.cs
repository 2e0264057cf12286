using System.Text;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Joining;

/// <summary>A row of pg_settings.</summary>
/// <param name="Value">The value in effect, in the setting's base unit.</param>
/// <param name="NeedsRestart">The server reads it only at its start.</param>
/// <param name="Default">Its value if no file sets it.</param>
/// <param name="File">The file that has set it; empty for none.</param>
internal sealed record PostgreSqlSetting(string Value, bool NeedsRestart, string Default, string File)
{
    public bool IsFromCommandLine { get; init; }

    /// <summary>The value with its unit, as SHOW prints it; empty for a setting without a unit.</summary>
    public string WithUnit { get; init; } = "";
}

/// <summary>Runs statements on the local PostgreSQL server as its superuser, which is the agent's account.</summary>
internal sealed class LocalSuperuser(AgentOptions options, DatabasePrograms programs, CommandRunner runner)
{
    public const string NotRunning = "The server is not running. Start it.";

    // A password's verifier stays out of the log and the statistics too.
    private const string Preamble =
        "SET log_statement = none; SET log_min_error_statement = panic; SET log_min_duration_statement = -1; SET client_min_messages = error; SET pg_stat_statements.track = none;";

    public async Task<Dictionary<string, PostgreSqlSetting>> ReadSettingsAsync()
    {
        var rows = await QueryAsync(
            @"SELECT name, context = 'postmaster', translate(boot_val, '|', ' '), sourcefile, source, CASE WHEN unit <> '' THEN current_setting(name) END, translate(setting, E'\n', ' ') FROM pg_settings"
        );
        return rows.Select(row => row.Split('|', 7))
            .ToDictionary(
                row => row[0],
                row => new PostgreSqlSetting(row[6], NeedsRestart: row[1] == "t", Default: row[2], File: row[3])
                {
                    IsFromCommandLine = row[4] == "command line",
                    WithUnit = row[5],
                },
                StringComparer.OrdinalIgnoreCase
            );
    }

    // The statements go through standard input, because every user of the host can read a program's arguments.
    public async Task<string[]> QueryAsync(params IEnumerable<string> statements)
    {
        var postmaster = Postmaster.Read(programs.DataFolder);
        if (!postmaster.Process.Alive)
        {
            throw new ActionFailedException(NotRunning);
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
}
