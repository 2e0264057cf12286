using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Probing;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>
/// Writes to a new primary's binary log that its events were enabled, once a replica can acknowledge that. That disables
/// them on the former primary, and gives it the same version of each.
/// </summary>
internal sealed class EventAnnouncement(
    ConnectionOpener opener,
    MySqlEngineOptions options,
    ScheduledEvents known,
    InstanceMemory memory
)
{
    private const string Readiness = """
        SELECT @@global.read_only;
        SHOW GLOBAL STATUS WHERE Variable_name IN ('Rpl_semi_sync_source_clients', 'Rpl_semi_sync_master_clients')
        """;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // The only replica may have to be rebuilt first.
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(12);

    public async Task RunAsync(InstanceKey primary, IReadOnlyList<ScheduledEvent> enabled)
    {
        using var limit = new CancellationTokenSource(LongestWait);
        try
        {
            using var connection = await opener.OpenAsync(primary, options.ConnectTimeout, limit.Token);
            await AnnounceAsync(connection, enabled, limit.Token);
        }
        catch (Exception exception)
            when (exception is MySqlException or InstanceUnreachableException or OperationCanceledException)
        {
            // The replicas keep an earlier version, which the next promotion recognizes too.
        }
    }

    private async Task AnnounceAsync(
        ServerConnection connection,
        IReadOnlyList<ScheduledEvent> enabled,
        CancellationToken cancellationToken
    )
    {
        await AwaitAcknowledgerAsync(connection, cancellationToken);

        // An operator may have disabled some during the wait.
        var running = ScheduledEvents
            .Read(await ListAsync(connection, cancellationToken))
            .Where(one => one.IsOn || one.IsFromSource)
            .IntersectBy(enabled.Select(one => one.Id), one => one.Id);
        foreach (var next in running)
        {
            await AwaitAcknowledgerAsync(connection, cancellationToken);
            await connection.ExecuteAsync(
                $"ALTER DEFINER = {next.QuotedDefiner} EVENT {next.Quoted} ENABLE",
                options.OperationTimeout,
                cancellationToken
            );
        }

        known.Learn(await ListAsync(connection, cancellationToken));

        // The next probe stores the new versions for the other managers.
        memory.FactsVersion++;
    }

    private async Task AwaitAcknowledgerAsync(ServerConnection connection, CancellationToken cancellationToken)
    {
        while (true)
        {
            var answer = await connection.ExecuteAsync(Readiness, options.OperationTimeout, cancellationToken);
            if (answer.Tables[0].At(0, 0) is not ("0" or "OFF"))
            {
                throw new OperationCanceledException("The server has been fenced.");
            }

            if (answer.Tables[1].Count == 0 || answer.Tables[1].At(0, 1) != "0")
            {
                return;
            }

            await Task.Delay(Pause, cancellationToken);
        }
    }

    private async Task<ResultTable> ListAsync(ServerConnection connection, CancellationToken cancellationToken) =>
        (await connection.ExecuteAsync(ScheduledEvents.List, options.OperationTimeout, cancellationToken)).Tables[0];
}
