using MySqlConnector;

namespace Ham4Db.ElectionServers.MySql;

/// <summary>The connections of an agent.</summary>
internal static class MySqlSessions
{
    private const string Lock = "'ham4db_election'";

    /// <summary>The session for changes. It logs nothing, and first ends its predecessor, whose statement may still run.</summary>
    public static KeptSession Own(MemberOptions options) =>
        new(
            () => Create(new(options.ConnectionString), options.TimeoutSeconds),
            async session =>
            {
                if ((await session.QueryRowAsync($"SELECT IS_USED_LOCK({Lock})")).First is { Length: > 0 } holder)
                {
                    await session.KillAsync(holder);
                }

                await session.UntilAsync($"SELECT GET_LOCK({Lock}, 0)", options.TimeoutSeconds);
                await session.ExecuteAsync(
                    $"SET SESSION sql_log_bin = 0, lock_wait_timeout = {options.TimeoutSeconds}"
                );
            }
        )
        {
            Limit = LimitOf(options),
        };

    /// <summary>A session that leaves the agent's own alone.</summary>
    public static KeptSession Brief(MemberOptions options) =>
        new(() => Create(new(options.ConnectionString), options.TimeoutSeconds)) { Limit = LimitOf(options) };

    /// <summary>A session for one commit, which may wait for a replica without a limit.</summary>
    public static KeptSession Waiting(MemberOptions options) =>
        new(() => Create(new(options.ConnectionString), timeoutSeconds: 0));

    public static KeptSession ToSource(Member source, string account, MemberOptions options)
    {
        var address = new MySqlConnectionStringBuilder
        {
            Server = source.Host,
            Port = (uint)source.Port,
            UserID = account,
            Password = options.ReplicationPassword,
            AllowPublicKeyRetrieval = true,
        };
        return new(() => Create(address, options.TimeoutSeconds));
    }

    public static async Task KillAsync(this KeptSession session, string connectionId)
    {
        try
        {
            await session.ExecuteAsync($"KILL CONNECTION {connectionId}");
        }
        catch (MySqlException e) when (e.ErrorCode == MySqlErrorCode.NoSuchThread)
        {
            // It has ended by itself.
        }
    }

    // The driver's timeouts have no effect with TLS on a Unix socket, which MySQL's login needs.
    private static TimeSpan LimitOf(MemberOptions options) => TimeSpan.FromSeconds(options.TimeoutSeconds + 0.2);

    // A timeout closes the socket. The driver's KILL QUERY would let a waiting commit succeed on MariaDB.
    private static MySqlConnection Create(MySqlConnectionStringBuilder settings, int timeoutSeconds)
    {
        settings.Pooling = false;
        settings.CancellationTimeout = -1;
        settings.ConnectionTimeout = timeoutSeconds == 0 ? settings.ConnectionTimeout : (uint)timeoutSeconds;
        settings.DefaultCommandTimeout = (uint)timeoutSeconds;
        return new MySqlConnection(settings.ConnectionString);
    }
}
