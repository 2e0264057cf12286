using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Sessions;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Liveness;

/// <summary>
/// Opens the connections that may carry a request to become read-only, and ends them on the server. Such a request can
/// be stuck in the network, where no manager can see it. So each connection is marked with a shared advisory lock when
/// it is opened, and any manager withdraws all requests by ending the marked connections.
/// </summary>
internal sealed class FenceCarriers(InstanceKey key, ConnectionOpener opener)
{
    // The lock's first key: "Ham4" in ASCII.
    private const int Mark = 0x48616D34;

    private const string IsWritable =
        "SELECT (NOT pg_is_in_recovery() AND current_setting('default_transaction_read_only') = 'off')::text";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(5);

    // The second key tells our own connections apart, which can stay open if we sent no request.
    private readonly int _owner = Random.Shared.Next(1, int.MaxValue);

    /// <summary>Opens a marked connection.</summary>
    /// <exception cref="InstanceUnreachableException">It did not work; the failure says why.</exception>
    public async Task<ServerConnection> OpenAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        var connection = await opener.OpenAsync(key, timeout, cancellationToken);
        try
        {
            await connection.AskAsync(
                $"SELECT pg_try_advisory_lock_shared({Mark}, {_owner})::text",
                timeout - Stopwatch.GetElapsedTime(started),
                cancellationToken
            );
        }
        catch (PostgresException)
        {
            // A full lock table must not make a running server look dead.
        }

        return connection;
    }

    /// <summary>Ends the marked connections over <paramref name="connection"/>, and undoes a request that got halfway.</summary>
    /// <exception cref="InstanceOperationException">A request may still take effect.</exception>
    public async Task EndAsync(ServerConnection connection, bool includeOwn, CancellationToken cancellationToken)
    {
        Task<IReadOnlyList<string?[]>> AskAsync(string question) =>
            connection.AskAsync(question, EndPatience, cancellationToken);

        try
        {
            var ended = await AskAsync(
                $"""
                SELECT pid::text, pg_terminate_backend(pid)::text FROM pg_locks
                WHERE locktype = 'advisory' AND classid = {Mark} AND objsubid = 2 AND objid <> {(
                    includeOwn ? 0 : _owner
                )}
                """
            );
            var started = Stopwatch.GetTimestamp();
            var remaining =
                $"SELECT pid::text FROM pg_stat_activity WHERE pid IN ({string.Join(", ", ended.Select(row => row[0]))})";
            while (ended.Count > 0 && await AskAsync(remaining) is [[var pid], ..])
            {
                if (Stopwatch.GetElapsedTime(started) > EndPatience)
                {
                    throw NotWithdrawn($"process {pid} does not terminate");
                }

                await Task.Delay(Pause, cancellationToken);
            }

            // A request may have written postgresql.auto.conf without reloading it; any later reload would complete it.
            if (await AskAsync(IsWritable) is [["true"]])
            {
                await AskAsync("ALTER SYSTEM SET default_transaction_read_only = 'off'");
                await AskAsync("SELECT pg_reload_conf()::text");

                // An operator who fails back with SQL may have reset only the read-only default.
                await new CommitBlock(connection, EndPatience, cancellationToken).LiftAsync();
            }
        }
        catch (PostgresException exception)
        {
            throw NotWithdrawn(FailureClassifier.Clean(exception.MessageText));
        }
    }

    private InstanceOperationException NotWithdrawn(string reason) =>
        new($"{key}: an earlier request to become read-only may still take effect: {reason}");
}
