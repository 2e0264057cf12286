using System.Diagnostics;
using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;

namespace Ham4Db.Engines.MySql.Liveness;

/// <summary>
/// Opens the connections that may carry a request to become read-only, and ends them on the server. Such a request can
/// be stuck in the network, where no manager can see it. So each connection is marked with a named lock when it is
/// opened, and any manager withdraws all requests by ending the marked connections.
/// </summary>
internal sealed class FenceCarriers(InstanceKey key, ConnectionOpener opener)
{
    private const string Mark = "ham4db.kept.";
    private const int UnknownThread = 1094;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(5);

    // A second lock tells our own connections apart, which can stay open if we sent no request.
    private readonly string _ownMark = $"ham4db.{Guid.NewGuid():N}.";

    /// <summary>Opens a marked connection.</summary>
    /// <exception cref="InstanceUnreachableException">It did not work; the failure says why.</exception>
    public async Task<ServerConnection> OpenAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        if (!connection.Dialect.IsBinlogServer)
        {
            // A Galera node may refuse named locks. It is observed only, and never fenced.
            var own = connection.Dialect.HoldsSeveralLocks ? $", {Take(_ownMark)}" : "";
            await connection.QueryAsync(
                $"DO {Take(Mark)}{own}",
                timeout - Stopwatch.GetElapsedTime(started),
                cancellationToken
            );
        }

        return connection;
    }

    /// <summary>Ends the marked connections over <paramref name="connection"/>, and waits until they are gone.</summary>
    /// <exception cref="InstanceOperationException">One of them may still be there.</exception>
    public async Task EndAsync(ServerConnection connection, bool includeOwn, CancellationToken cancellationToken)
    {
        if (connection.Dialect.IsBinlogServer)
        {
            return;
        }

        var condition = includeOwn ? Holds(Mark) : $"{Holds(Mark)} AND NOT {Holds(_ownMark)}";
        var ids = await ListAsync(connection, condition, cancellationToken);
        foreach (var id in ids)
        {
            var answer = await connection.QueryAsync($"KILL {id}", EndPatience, cancellationToken);
            if (answer.Error is { Number: not UnknownThread } error)
            {
                throw NotWithdrawn($"killing connection {id} failed with error {error.Number}");
            }
        }

        var started = Stopwatch.GetTimestamp();
        while (ids.Count > 0)
        {
            if (Stopwatch.GetElapsedTime(started) > EndPatience)
            {
                throw NotWithdrawn($"connection {ids[0]} is still open after KILL");
            }

            await Task.Delay(Pause, cancellationToken);
            ids = await ListAsync(connection, $"ID IN ({string.Join(", ", ids)})", cancellationToken);
        }
    }

    private static string Take(string mark) => $"GET_LOCK(CONCAT('{mark}', CONNECTION_ID()), 0)";

    private static string Holds(string mark) => $"(IS_USED_LOCK(CONCAT('{mark}', ID)) <=> ID)";

    private async Task<List<ulong>> ListAsync(
        ServerConnection connection,
        string condition,
        CancellationToken cancellationToken
    )
    {
        var answer = await connection.QueryAsync(
            $"SELECT ID FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID() AND {condition}",
            EndPatience,
            cancellationToken
        );
        if (answer is not { Error: null, Tables: [var table] })
        {
            throw NotWithdrawn($"reading the process list failed with error {answer.Error?.Number}");
        }

        return
        [
            .. Enumerable
                .Range(0, table.Count)
                .Select(row => ulong.Parse(table.At(row, 0)!, CultureInfo.InvariantCulture)),
        ];
    }

    private InstanceOperationException NotWithdrawn(string reason) =>
        new($"{key}: an earlier request to become read-only may still take effect: {reason}");
}
