using Ham4Db.Agent.Instances;
using Ham4Db.Agent.MySql;
using Ham4Db.Engines.Shared.Joining;
using MySqlConnector;

namespace Ham4Db.Agent.Joining;

/// <summary>The MySQL or MariaDB server of a joined host, as root sees it.</summary>
/// <param name="Name">The name with which the host has joined.</param>
/// <param name="Unit">The server's systemd unit.</param>
/// <param name="Socket">The server's Unix socket.</param>
/// <param name="OptionFile">Where Ham4Db's settings go.</param>
internal sealed record MySqlHost(string Name, string Unit, string Socket, string OptionFile)
{
    private const string RootOptions = "/root/.my.cnf";
    private const uint TimeoutSeconds = 60;

    /// <summary>Runs statements as the server's root account, and returns the rows of all their results.</summary>
    /// <exception cref="ActionFailedException">The server has refused the login or a statement.</exception>
    public async Task<List<string[]>> QueryAsync(string sql)
    {
        var settings = new MySqlConnectionStringBuilder
        {
            Server = Socket,
            ConnectionProtocol = MySqlConnectionProtocol.UnixSocket,
            UserID = "root",
            Password = await ReadPasswordAsync(),
            SslMode = MySqlSslMode.Disabled,
            AllowPublicKeyRetrieval = true,
            Pooling = false,
            DefaultCommandTimeout = TimeoutSeconds,
            CancellationTimeout = -1,
        };
        try
        {
            await using var connection = new MySqlConnection(settings.ConnectionString);
            await connection.OpenAsync();
            return await MySqlServer.ReadRowsAsync(connection, sql, CancellationToken.None);
        }
        catch (MySqlException exception)
        {
            throw new ActionFailedException(Explain(exception), exception);
        }
    }

    public async Task<Dictionary<string, string>> ReadVariablesAsync() =>
        (await QueryAsync("SHOW GLOBAL VARIABLES")).ToDictionary(
            row => row[0],
            row => row[1],
            StringComparer.OrdinalIgnoreCase
        );

    private static async Task<string> ReadPasswordAsync()
    {
        var lines = (await SystemSetup.ReadAsync(RootOptions) ?? "").Split('\n');
        var values = lines
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(parts => parts is ["password", _]);
        return values.Select(parts => parts[1].Trim('"', '\'')).FirstOrDefault() ?? "";
    }

    private string Explain(MySqlException exception) =>
        exception switch
        {
            { SqlState: "28000" } =>
                $"root cannot log in to the server through {Socket}. Use socket authentication, or put its password in {RootOptions}.",
            { ErrorCode: MySqlErrorCode.UnableToConnectToHost } =>
                $"The server does not respond on {Socket}. Start {Unit}.",

            // A syntax error would quote a password.
            { ErrorCode: MySqlErrorCode.ParseError } =>
                "The server does not understand a statement. Ham4Db can set up MariaDB 10.6 and MySQL 8.0.26, or later.",
            _ => exception.Message,
        };
}
