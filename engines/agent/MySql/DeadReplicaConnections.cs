using System.Globalization;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.MySql;

/// <summary>Closes a MariaDB primary's connections to replicas that a partition has cut off, before they reconnect.</summary>
/// <remarks>
/// A semi-synchronous replica that reconnects waits for the thread that receives acknowledgments, and only activity on
/// an old connection wakes that thread. Commits and logins would hang until TCP's next retransmission, for up to two minutes.
/// </remarks>
internal sealed class DeadReplicaConnections(
    DatabaseOptions options,
    MySqlServer server,
    WriteLease lease,
    WitnessPoll witnesses,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    // Without wait_no_slave, the loss of the last connection would let commits stop waiting.
    private const string Streams = """
        SELECT ID, SUBSTRING_INDEX(HOST, ':', -1), @@global.slave_net_timeout FROM information_schema.PROCESSLIST
        WHERE COMMAND = 'Binlog Dump' AND HOST REGEXP ':[0-9]{1,5}$'
        AND @@global.rpl_semi_sync_master_enabled AND @@global.rpl_semi_sync_master_wait_no_slave
        """;

    // TCP's shortest pause before a retransmission, which doubles each time.
    private const double FirstPauseSeconds = 0.2;

    // The connections must be closed before the write lease ends, because a suspended server runs no statement.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private string _problem = "";

    /// <summary>Whether the replica times out before the next retransmission, so that the connection cannot recover.</summary>
    internal static bool IsDead(int retransmissions, int timeoutSeconds) =>
        FirstPauseSeconds * (Math.Pow(2, retransmissions + 1) - 1) > timeoutSeconds;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (options.MySql.IsMariaDb && await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (witnesses.HasJustLostReplica && !lease.State.IsSuspended && (lease.IsRequired || lease.IsGranted))
            {
                await TryCloseAsync(stoppingToken);
            }
        }
    }

    private static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);

    private async Task TryCloseAsync(CancellationToken cancellationToken)
    {
        try
        {
            await CloseAsync(cancellationToken);
        }
        catch (Exception e) when (e is ActionFailedException or IOException or UnauthorizedAccessException)
        {
            if (_problem != e.Message)
            {
                Log.DeadConnectionKept(logger, e.Message);
                _problem = e.Message;
            }
        }
    }

    private async Task CloseAsync(CancellationToken cancellationToken)
    {
        var retransmissions = TcpTable.ReadRetransmissions(options.Port);
        if (retransmissions.All(client => client.Max() == 0))
        {
            return;
        }

        foreach (var row in await server.PollAsync(Streams, cancellationToken))
        {
            var (id, clientPort, timeoutSeconds) = (row[0], Parse(row[1]), Parse(row[2]));
            if (retransmissions[clientPort].Any(count => IsDead(count, timeoutSeconds)))
            {
                await server.PollAsync($"KILL CONNECTION {id}", cancellationToken);
                Log.DeadConnectionClosed(logger, id);
            }
        }
    }
}
