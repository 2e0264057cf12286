using System.Globalization;
using System.Net.Sockets;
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
    private const uint TimeoutSeconds = 60;

    public string OptionFolder => Path.GetDirectoryName(OptionFile)!;

    /// <summary>The file that may hold the password of the server's root account.</summary>
    public string RootOptions { get; init; } = "/root/.my.cnf";

    /// <summary>Runs statements as the server's root account, and returns the rows of all their results.</summary>
    /// <exception cref="ActionFailedException">The server has refused the login or a statement.</exception>
    public async Task<List<string[]>> QueryAsync(string sql)
    {
        var settings = new MySqlConnectionStringBuilder
        {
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
            await using var socket = new ServerSocket();
            settings.Server = await socket.OpenAsync(Socket, Unit);
            await using var connection = new MySqlConnection(settings.ConnectionString);
            await connection.OpenAsync();
            return await MySqlServer.ReadRowsAsync(connection, sql, CancellationToken.None);
        }
        catch (Exception exception) when (exception is MySqlException or SocketException or NotSupportedException)
        {
            throw new ActionFailedException(Explain(exception), exception);
        }
    }

    /// <exception cref="ActionFailedException">The server has refused, or its version or port is not a number.</exception>
    public async Task<Dictionary<string, string>> ReadVariablesAsync()
    {
        var variables = (await QueryAsync("SHOW GLOBAL VARIABLES")).ToDictionary(
            row => row[0],
            row => row[^1],
            StringComparer.OrdinalIgnoreCase
        );
        if (!Version.TryParse(variables.GetValueOrDefault("version", "").Split('-')[0], out _))
        {
            throw new ActionFailedException("The server's version is not a version number.");
        }

        if (
            !ushort.TryParse(
                variables.GetValueOrDefault("port"),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out _
            )
        )
        {
            throw new ActionFailedException("The server's port is not a port number.");
        }

        return variables;
    }

    /// <returns>Null if nothing listens on the server's socket.</returns>
    public async Task<Dictionary<string, string>?> TryReadVariablesAsync()
    {
        try
        {
            return await ReadVariablesAsync();
        }
        catch (ActionFailedException exception) when (exception.InnerException is SocketException)
        {
            return null;
        }
    }

    private async Task<string> ReadPasswordAsync()
    {
        var lines = (await SystemSetup.ReadAsync(RootOptions) ?? "").Split('\n');
        var values = lines
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(parts => parts is ["password", _]);
        return values.Select(parts => parts[1].Trim('"', '\'')).FirstOrDefault() ?? "";
    }

    private string Explain(Exception exception) =>
        exception switch
        {
            MySqlException { SqlState: "28000" } =>
                $"root cannot log in to the server through {Socket}. Use socket authentication, or put its password in {RootOptions}.",
            SocketException or MySqlException { ErrorCode: MySqlErrorCode.UnableToConnectToHost } =>
                $"The server does not respond on {Socket}. Start {Unit}.",

            MySqlException when exception.Message.Contains("strict-password-validation", StringComparison.Ordinal) =>
                "A validation plugin refuses the hash of a password, and MariaDB would log the password itself. Run 'SET GLOBAL strict_password_validation = OFF' there until this command has ended.",

            // A syntax error would quote a password's hash.
            MySqlException { ErrorCode: MySqlErrorCode.ParseError } =>
                "The server does not understand a statement. Ham4Db can set up MariaDB 10.6 and MySQL 8.0.26, or later.",

            // The driver reports so what it does not allow, such as sending a file.
            NotSupportedException => $"The server on {Socket} has made a request that root refuses.",
            _ => exception.Message,
        };
}
