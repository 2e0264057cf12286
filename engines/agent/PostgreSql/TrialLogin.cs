using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Logs in to a future source with the settings that a rejoin would use. It changes nothing.</summary>
internal sealed class TrialLogin(AgentOptions options, DatabasePrograms programs, ServerConfiguration configuration)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(7);
    private static readonly string[] Files = ["passfile", "sslcert", "sslkey", "sslrootcert", "sslcrl", "sslcrldir"];

    /// <returns>Null if the WAL receiver may have credentials that psql cannot be given.</returns>
    public async Task<SourceLogins?> RunAsync(ActRequest rejoin, CancellationToken cancellationToken)
    {
        var logins = new SourceLogins();
        var own = await new PostgreSqlServer(options, programs).ReadSettingAsync("primary_conninfo", cancellationToken);
        var source = new RejoinSource(options.Database, programs, rejoin, own);
        var facts = await source.ReadAsync(problem => logins.ManagerProblem = problem, cancellationToken);
        var connection = StandbySettings.Connection(options, rejoin, own, facts?.ConnInfo ?? "");
        var settings = ConnInfoParser.Parse(connection).ToDictionary();

        // Every user of the host can read a program's arguments.
        var variables = configuration.ReadVariables();
        if (settings.GetValueOrDefault("password") is { } password)
        {
            variables["PGPASSWORD"] = password;
        }

        var result = await programs
            .With(variables)
            .TryAsync(
                "psql",
                ["-w", .. PostgreSqlServer.SqlArguments(AsReceiver(connection), "IDENTIFY_SYSTEM")],
                Timeout,
                cancellationToken
            );
        if (result.Succeeded)
        {
            return logins;
        }

        // An agent that runs as root passes no variables on.
        var needsVariables = variables.ContainsKey("PGPASSWORD") || !settings.ContainsKey("passfile");
        if (settings.ContainsKey("sslpassword") || (Environment.IsPrivilegedProcess && needsVariables))
        {
            return null;
        }

        logins.ReplicationProblem = result.TimedOut ? $"no response within {Timeout.TotalSeconds:0} s" : result.Tail;
        return logins;
    }

    // Of two values for a keyword, libpq uses the last.
    private string AsReceiver(string connection) =>
        ConnInfo.Build([
            .. ConnInfoParser.Parse(StandbySettings.WithoutSecrets(connection)).Select(Resolve),
            ("replication", "true"),
            ("dbname", "replication"),
            ("application_name", "ham4db-agent"),
            // The source is still a standby.
            ("target_session_attrs", "any"),
        ]);

    // The WAL receiver runs in the data directory.
    private (string, string) Resolve(KeyValuePair<string, string> setting) =>
        Files.Contains(setting.Key) && setting is not ("sslrootcert", "system")
            ? (setting.Key, Path.Combine(programs.DataFolder, setting.Value))
            : (setting.Key, setting.Value);
}
