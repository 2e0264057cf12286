using System.Globalization;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using MySqlConnector;

namespace Ham4Db.Agent.MySql;

/// <summary>Starts, stops and queries the local MySQL or MariaDB server.</summary>
internal sealed class MySqlServer(DatabaseOptions options, CommandRunner runner, TimeProvider time)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    // The driver tries this long to cancel a statement that has timed out.
    private static readonly TimeSpan DriverCancellation = TimeSpan.FromSeconds(2);

    public bool IsRunning => DataLock.FindHolder(options.DataFolder).Alive;

    public string User => options.ManagerUser.Length > 0 ? options.ManagerUser : Environment.UserName;

    public static bool IsLoginRefused(ActionFailedException failure) =>
        failure.InnerException is MySqlException { SqlState: "28000" };

    /// <summary>The rows of all results of some statements, as text.</summary>
    public static async Task<List<string[]>> ReadRowsAsync(
        MySqlConnection connection,
        string sql,
        CancellationToken cancellationToken
    )
    {
        await using var command = new MySqlCommand(sql, connection);
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        var rows = new List<string[]>();
        do
        {
            while (await reader.ReadAsync(cancellationToken))
            {
                rows.Add([
                    .. Enumerable
                        .Range(0, reader.FieldCount)
                        .Select(column => Convert.ToString(reader[column], CultureInfo.InvariantCulture) ?? ""),
                ]);
            }
        } while (await reader.NextResultAsync(cancellationToken));
        return rows;
    }

    /// <summary>Returns when the server answers.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!IsRunning)
        {
            await RunAsync(options.MySql.StartCommand, cancellationToken);
        }
        await WaitAsync("does not respond", () => AnswersAsync(cancellationToken), cancellationToken);
    }

    /// <summary>The command runs even if the server is down, because its service manager may be about to restart it.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(options.MySql.StopCommand, cancellationToken);
        }
        catch (ActionFailedException) when (!IsRunning)
        {
            // Some commands fail if there is nothing to stop.
        }
        await WaitAsync("is still running", () => Task.FromResult(!IsRunning), cancellationToken);
    }

    /// <summary>Refuses if any client could make systemd start the server while its files are being replaced.</summary>
    /// <exception cref="ActionFailedException">The server's socket unit is active, or its state is unknown.</exception>
    public async Task EnsureStaysStoppedAsync(CancellationToken cancellationToken)
    {
        if (
            options.MySql.StopCommand is not [var program, .., "stop", var unit]
            || Path.GetFileName(program) != "systemctl"
        )
        {
            return;
        }

        var socket = $"{unit.Replace(".service", "", StringComparison.Ordinal)}.socket";
        var command = new Command(program, ["is-active", "--quiet", socket], options.QueryTimeout);
        var result = await runner.RunAsync(command, cancellationToken);
        if (result.TimedOut)
        {
            throw new ActionFailedException(
                $"'systemctl is-active {socket}' timed out, so that unit might start the server during the rebuild."
            );
        }

        if (result.Succeeded)
        {
            throw new ActionFailedException(
                $"{socket} would start the server during the rebuild. Run 'systemctl disable --now {socket}', and restart the server."
            );
        }
    }

    /// <summary>Kills the server, and keeps its service manager from restarting it.</summary>
    public async Task KillAsync(int pid, CancellationToken cancellationToken)
    {
        ProcessTable.Kill(pid, ProcessTable.Find(pid)?.StartTicks ?? 0);
        await WaitAsync(
            "is still running",
            () => Task.FromResult(DataLock.FindHolder(options.DataFolder).Pid != pid),
            cancellationToken
        );
        await StopAsync(cancellationToken);
    }

    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        if (options.MySql.RestartCommand.Count == 0)
        {
            await StopAsync(cancellationToken);
            await StartAsync(cancellationToken);
            return;
        }
        await RunAsync(options.MySql.RestartCommand, cancellationToken);
        await WaitAsync("does not respond", () => AnswersAsync(cancellationToken), cancellationToken);
    }

    public async Task<Dictionary<string, string>> ReadVariablesAsync(
        string[] names,
        CancellationToken cancellationToken
    )
    {
        var rows = await QueryAsync(
            $"SHOW GLOBAL VARIABLES WHERE Variable_name IN ('{string.Join("', '", names)}')",
            cancellationToken
        );
        return rows.ToDictionary(row => row[0], row => row[1], StringComparer.OrdinalIgnoreCase);
    }

    public Task<List<string[]>> QueryAsync(string sql, CancellationToken cancellationToken) =>
        QueryAsync(sql, options.QueryTimeout, cancellationToken);

    /// <exception cref="ActionFailedException">The server did not answer, or reported an error.</exception>
    public Task<List<string[]>> QueryAsync(string sql, TimeSpan timeout, CancellationToken cancellationToken) =>
        QueryAsync(sql, timeout, keepsConnection: false, cancellationToken);

    /// <summary>Runs a repeated query on a connection that stays open, so that it works on a full server.</summary>
    public async Task<List<string[]>> PollAsync(string sql, CancellationToken cancellationToken)
    {
        try
        {
            return await QueryAsync(sql, options.QueryTimeout, keepsConnection: true, cancellationToken);
        }
        catch (ActionFailedException e)
            when (e.InnerException is MySqlException { ErrorCode: MySqlErrorCode.SpecifiedAccessDeniedError })
        {
            // Only a new connection gets a privilege that is granted later.
            await MySqlConnection.ClearAllPoolsAsync(cancellationToken);
            throw;
        }
    }

    private async Task<List<string[]>> QueryAsync(
        string sql,
        TimeSpan timeout,
        bool keepsConnection,
        CancellationToken cancellationToken
    )
    {
        var settings = new MySqlConnectionStringBuilder
        {
            Server = options.MySql.Socket,
            ConnectionProtocol = MySqlConnectionProtocol.UnixSocket,
            UserID = User,
            Password = options.MySql.Password,
            // On a socket, the driver completes caching_sha2_password only over TLS.
            SslMode = options.MySql.IsMariaDb ? MySqlSslMode.Disabled : MySqlSslMode.Preferred,
            Pooling = keepsConnection,
            ConnectionReset = false,
            ConnectionIdleTimeout = 30,
            ConnectionTimeout = (uint)Math.Ceiling(options.QueryTimeout.TotalSeconds),
            DefaultCommandTimeout = (uint)Math.Ceiling(timeout.TotalSeconds),
        };
        try
        {
            // The driver's timeouts have no effect with TLS on a socket. Its call then ends when the server does.
            var limit = options.QueryTimeout + timeout + DriverCancellation;
            return await ConnectAndReadAsync().WaitAsync(limit, time, CancellationToken.None);
        }
        catch (Exception e)
            when (e is MySqlException or IOException or TimeoutException or System.Net.Sockets.SocketException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new ActionFailedException(e.Message, e);
        }

        async Task<List<string[]>> ConnectAndReadAsync()
        {
            await using var connection = new MySqlConnection(settings.ConnectionString);
            await connection.OpenAsync(cancellationToken);
            return await ReadRowsAsync(connection, sql, cancellationToken);
        }
    }

    private async Task<bool> AnswersAsync(CancellationToken cancellationToken)
    {
        try
        {
            await QueryAsync("SELECT 1", cancellationToken);
            return true;
        }
        catch (ActionFailedException e)
        {
            return IsLoginRefused(e);
        }
    }

    private async Task RunAsync(IReadOnlyList<string> words, CancellationToken cancellationToken)
    {
        var command = new Command(words[0], [.. words.Skip(1)], options.ActionTimeout) { EndsChildren = false };
        var result = await runner.RunAsync(command, cancellationToken);
        if (!result.Succeeded)
        {
            throw new ActionFailedException(words[0], result) { MayStillHappen = result.TimedOut };
        }
    }

    private async Task WaitAsync(string problem, Func<Task<bool>> isDone, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (!await isDone())
        {
            if (time.GetElapsedTime(started) > options.ActionTimeout)
            {
                throw new ActionFailedException(
                    $"The server {problem} after {options.ActionTimeout.TotalSeconds:0} s. Check its error log."
                )
                {
                    MayStillHappen = true,
                };
            }
            await Task.Delay(Poll, time, cancellationToken);
        }
    }
}
