using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Probing;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>
/// Ends the connections of all who could write, privileged accounts too: read_only does not bind those, and monitoring and scheduled jobs often have them.
/// Left alone are replication in both directions, the server's own threads, the agent's session for elections, and all connections of the manager's account.
/// </summary>
internal static class ClientConnections
{
    private const int UnknownThread = 1094;
    private const int BatchSize = 100;

    // A recovery has a lock, a session, a probe and a helper on a server, beside the monitor's two connections.
    private const int Room = 6;

    private const string IsFull = "SELECT COUNT(*) >= @@global.max_connections - 1 FROM information_schema.PROCESSLIST";

    private const string ListClients = $"SELECT ID, USER, HOST FROM information_schema.PROCESSLIST WHERE {IsClient}";

    /// <summary>The condition that a row of the process list is such a client.</summary>
    public const string IsClient = $"""
        ID <> CONNECTION_ID() AND COMMAND NOT IN ('Binlog Dump', 'Binlog Dump GTID', 'Daemon', 'Register Slave', 'Register Replica', 'Slave_IO', 'Slave_SQL', 'Slave_worker', 'Killed')
        AND USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user', 'mysql.session', 'mysql.sys', 'mysql.infoschema', 'mariadb.sys', SUBSTRING_INDEX(USER(), '@', 1))
        AND ID <> COALESCE(IS_USED_LOCK('ham4db_election'), 0)
        AND USER NOT IN (SELECT USER FROM information_schema.PROCESSLIST WHERE {ChannelOptionReader.IsApplierThread})
        """;

    /// <summary>The condition that a row of the process list waits for a semi-synchronous replica.</summary>
    public const string AwaitsAcknowledgment = "STATE LIKE 'Waiting for semi-sync ACK%'";

    /// <summary>Ends them all, each on its own.</summary>
    public static async Task<EndedClients> EndAsync(
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        // On MariaDB, killing the client that waits for a replica lets its whole commit group succeed, so it goes last.
        var list = $"{ListClients} ORDER BY {AwaitsAcknowledgment}";
        var listed = (await connection.ExecuteAsync(list, timeout, cancellationToken)).Tables[0];
        List<Client> clients = [];
        for (var row = 0; row < listed.Count; row++)
        {
            if (ulong.TryParse(listed.At(row, 0), out var id))
            {
                clients.Add(new(id, $"{listed.At(row, 1)} from {listed.At(row, 2)}"));
            }
        }

        if (clients.Count == 0 && await AreHiddenAsync(connection, timeout, cancellationToken))
        {
            return new(
                0,
                ["the clients of other accounts: the manager's account cannot see them without the PROCESS privilege"]
            );
        }

        List<string> left = [];
        foreach (var chunk in clients.Chunk(BatchSize))
        {
            // One that may not be ended, or has just gone by itself, ends a batch early.
            var batch = await connection.QueryAsync(
                string.Join("; ", chunk.Select(client => $"KILL {client.Id}")),
                timeout,
                cancellationToken
            );
            if (batch.Error is null)
            {
                continue;
            }
            foreach (var (id, account) in chunk)
            {
                if (
                    (await connection.QueryAsync($"KILL {id}", timeout, cancellationToken)).Error is
                    { Number: not UnknownThread } refused
                )
                {
                    left.Add($"{FailureClassifier.Clean(account)}: {Reason(refused)}");
                }
            }
        }

        return new(clients.Count - left.Count, left);
    }

    /// <summary>Ends the clients that have been idle longest, if the server is full. Their pools do not reconnect until they are used.</summary>
    public static async Task MakeRoomAsync(
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var full = await connection.QueryAsync(IsFull, timeout, cancellationToken);
        if (full is not { Error: null, Scalar: "1" })
        {
            return;
        }

        var idle = await connection.QueryAsync(
            $"{ListClients} AND COMMAND = 'Sleep' ORDER BY TIME DESC LIMIT {Room}",
            timeout,
            cancellationToken
        );
        for (var row = 0; idle.Tables is [var table] && row < table.Count; row++)
        {
            if (ulong.TryParse(table.At(row, 0), out var id))
            {
                await connection.QueryAsync($"KILL {id}", timeout, cancellationToken);
            }
        }
    }

    // Without PROCESS the process list is silently incomplete, while this small table is refused.
    private static async Task<bool> AreHiddenAsync(
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var answer = await connection.QueryAsync(
            "SELECT COUNT(*) FROM information_schema.INNODB_CMP",
            timeout,
            cancellationToken
        );
        return answer.Error?.ErrorCode == MySqlErrorCode.SpecifiedAccessDeniedError;
    }

    private static string Reason(MySqlException refused) =>
        refused.ErrorCode == MySqlErrorCode.KillDenied
            ? "the manager's account may not kill it; on MySQL that requires CONNECTION_ADMIN, and SYSTEM_USER for accounts that have it, on MariaDB CONNECTION ADMIN"
            : $"error {refused.Number}: {FailureClassifier.Clean(refused.Message)}";

    // A class, for which lists and their methods are compiled already: this runs while nobody can write.
    private sealed record Client(ulong Id, string Account);
}
