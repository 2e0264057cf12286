using System.Globalization;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.MySql;

/// <summary>Raises <c>max_connections</c> until a replica has connected to a primary that is full of commits that wait for one.</summary>
/// <remarks>
/// Such a commit keeps its connection after its client has left, and no connection is reserved for replicas.
/// Killing it is no remedy, because MariaDB would report its commit group as successful.
/// </remarks>
internal sealed class ReplicaAdmission(
    MySqlServer server,
    WriteLease lease,
    WitnessPoll witnesses,
    PauseFile pause,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    // Applications take the new connections too, and each one needs memory.
    private const int LargestFactor = 4;

    private const string Counters = """
        SHOW GLOBAL STATUS WHERE Variable_name IN
        ('Threads_connected', 'Rpl_semi_sync_master_wait_sessions', 'Rpl_semi_sync_source_wait_sessions')
        """;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private (int Configured, int Raised)? _change;
    private string _problem = "";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var isPrimary = !pause.IsActive && (lease.IsRequired || lease.IsGranted);
            if (!lease.State.IsSuspended && (isPrimary || _change is not null))
            {
                await TryAdjustAsync(stoppingToken);
            }
        }
    }

    private static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);

    private async Task TryAdjustAsync(CancellationToken cancellationToken)
    {
        try
        {
            await AdjustAsync(cancellationToken);
        }
        catch (ActionFailedException e)
        {
            if (witnesses.HasUnconnectedReplica && _problem != e.Message && server.IsRunning)
            {
                Log.ReplicaNotAdmitted(logger, e.Message);
                _problem = e.Message;
            }
        }
    }

    private async Task AdjustAsync(CancellationToken cancellationToken)
    {
        // This query also keeps open the connection that a full server would refuse.
        var limit = Parse((await server.PollAsync("SELECT @@global.max_connections", cancellationToken))[0][0]);

        // Any other value is an operator's, or that of a restart.
        var configured = _change is var (before, raised) && raised == limit ? before : limit;
        var wanted =
            witnesses.HasUnconnectedReplica || configured != limit
                ? await ChooseLimitAsync(configured, limit, cancellationToken)
                : limit;
        if (wanted != limit)
        {
            await server.PollAsync(
                string.Create(CultureInfo.InvariantCulture, $"SET GLOBAL max_connections = {wanted}"),
                cancellationToken
            );
            Log.ConnectionLimitChanged(logger, wanted, configured);
        }

        _change = wanted == configured ? null : (configured, wanted);
    }

    private async Task<int> ChooseLimitAsync(int configured, int limit, CancellationToken cancellationToken)
    {
        var counters = (await server.PollAsync(Counters, cancellationToken)).ToLookup(
            row => row[0] == "Threads_connected",
            row => Parse(row[1])
        );
        var isFull = counters[true].Sum() >= limit;
        var commitsWait = counters[false].Sum() > 0;
        if (!commitsWait || !witnesses.HasUnconnectedReplica)
        {
            return configured;
        }

        return isFull ? Math.Min(limit + configured, configured * LargestFactor) : limit;
    }
}
