using System.Diagnostics;
using System.Globalization;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <summary>Whoever could write on a server: its clients and the workers of subscriptions; not the manager's own account, not who streams from it.</summary>
internal static class ClientConnections
{
    // One that may not be ended raises an error, which would keep all the others: the server's own rule is asked first.
    private const string List = """
        SELECT a.pid::text, coalesce(a.usename, 'an account that is gone') || coalesce(' from ' || host(a.client_addr), '') || ' (' || concat_ws(', ', nullif(a.application_name, ''), 'process ' || a.pid) || ')',
          CASE WHEN a.backend_type IS NULL THEN 'hidden'
            WHEN a.backend_type <> 'client backend' THEN 'subscription'
            WHEN me.rolsuper THEN ''
            WHEN r.rolsuper THEN 'superuser'
            WHEN NOT coalesce(pg_has_role(a.usesysid, 'USAGE'), false) AND NOT pg_has_role('pg_signal_backend', 'USAGE') THEN 'right'
            ELSE '' END
        FROM pg_stat_activity a JOIN pg_roles me ON me.rolname = current_user LEFT JOIN pg_roles r ON r.oid = a.usesysid
        WHERE (a.backend_type = 'client backend' AND a.usename IS DISTINCT FROM current_user) OR (a.backend_type LIKE 'logical replication % worker' OR a.backend_type = 'logical replication worker')
          OR (a.backend_type IS NULL AND a.datid IS NOT NULL AND a.usesysid IS NOT NULL)
        """;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>How long one is waited for that was told to end: until it has gone it may still commit.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Ends them, each on its own, and returns when they have gone.</summary>
    /// <exception cref="InstanceUnreachableException">The server is gone.</exception>
    /// <exception cref="PostgresException">It does not tell who is connected.</exception>
    public static async Task<EndedClients> EndAsync(
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var clients = (await connection.AskAsync(List, timeout, cancellationToken))
            .Select(row => (Process: row[0]!, Name: row[1] ?? "", Obstacle: row[2] ?? ""))
            .ToList();
        var left = clients.Where(c => c.Obstacle.Length > 0).Select(c => $"{c.Name}: {Explain(c.Obstacle)}").ToList();
        var told = clients.Where(c => c.Obstacle.Length == 0).ToDictionary(c => c.Process, c => c.Name);
        if (told.Count == 0)
        {
            return new EndedClients(0, left);
        }
        foreach (var (process, reason) in await TellAsync(connection, [.. told.Keys], timeout, cancellationToken))
        {
            left.Add($"{told[process]}: {reason}");
            told.Remove(process);
        }

        var remaining = await WaitAsync(connection, [.. told.Keys], timeout, cancellationToken);
        left.AddRange(
            remaining.Select(process =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{told[process]}: the session did not terminate within {Patience.TotalSeconds:0} s"
                )
            )
        );
        return new EndedClients(told.Count - remaining.Count, left);
    }

    private static string Explain(string obstacle) =>
        obstacle switch
        {
            "superuser" => "a superuser's session, which only a superuser may terminate",
            "hidden" => "the manager's account cannot inspect the session: it lacks pg_monitor",
            "subscription" => "the worker of a subscription, which writes until the subscription is disabled",
            _ => "the manager's account may not terminate it: it lacks pg_signal_backend",
        };

    /// <summary>Tells all at once; where one of them is refused for a reason of that server's own, one after the other.</summary>
    /// <returns>Who could not be told, and why.</returns>
    private static async Task<List<(string Process, string Reason)>> TellAsync(
        ServerConnection connection,
        IReadOnlyList<string> processes,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await connection.AskAsync(
                $"SELECT pg_terminate_backend(process)::text FROM unnest({Array(processes)}) process",
                timeout,
                cancellationToken
            );
            return [];
        }
        catch (PostgresException exception)
        {
            if (processes.Count == 1)
            {
                return [(processes[0], FailureClassifier.Clean(exception.MessageText))];
            }
        }

        List<(string, string)> refused = [];
        foreach (var process in processes)
        {
            refused.AddRange(await TellAsync(connection, [process], timeout, cancellationToken));
        }
        return refused;
    }

    private static async Task<IReadOnlyList<string>> WaitAsync(
        ServerConnection connection,
        IReadOnlyList<string> processes,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        while (processes.Count > 0)
        {
            processes =
            [
                .. (
                    await connection.AskAsync(
                        $"SELECT pid::text FROM pg_stat_activity WHERE pid = ANY ({Array(processes)})",
                        timeout,
                        cancellationToken
                    )
                ).Select(row => row[0]!),
            ];
            if (processes.Count == 0 || Stopwatch.GetElapsedTime(started) > Patience)
            {
                break;
            }
            await Task.Delay(Pause, cancellationToken);
        }

        return processes;
    }

    private static string Array(IEnumerable<string> processes) => $"'{{{string.Join(',', processes)}}}'::int[]";
}
