using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Fencing;

/// <summary>Stops a fenced primary that was started again. If the managers offer no write lease, it also stops a primary that has lost them and its standbys.</summary>
internal sealed class FenceGuard(
    AgentOptions options,
    IDatabase database,
    OperationDesk desk,
    Contacts contacts,
    WriteLease lease,
    PauseFile pause,
    ServerProcess process,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    private bool? _wasPrimary;
    private int _answeredPid;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(options.Fencing.Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await LookAsync(stoppingToken);
            }
            catch (Exception e) when (e is ActionFailedException or IOException or UnauthorizedAccessException)
            {
                // Tried again at the next tick: a primary that must stop has to.
                Log.FenceFailed(logger, e.Message);
            }
        }
    }

    /// <summary>One look, and what follows from it.</summary>
    internal async Task LookAsync(CancellationToken cancellationToken)
    {
        desk.Flush();
        var fenced = desk.State.FenceReason is not null;
        var watchesContacts = options.Fencing.Enabled && !lease.State.IsOffered;
        if (pause.IsActive || (!watchesContacts && !fenced) || !process.Read().Process.Alive)
        {
            return;
        }
        var isPrimary = await IsPrimaryAsync(cancellationToken);
        if (fenced)
        {
            // What an earlier process was says nothing of this one, which may be starting as a standby.
            if (isPrimary == true && process.Read().Process.Pid == _answeredPid)
            {
                await database.StopHardAsync(cancellationToken);
            }
            return;
        }

        if (
            FencingDecision.Decide(options.Fencing, isPrimary, contacts.SinceServer, contacts.SinceStandby)
            is not { } reason
        )
        {
            return;
        }
        Log.Fenced(logger, reason);
        desk.SetFence(reason);
        await database.StopHardAsync(cancellationToken);
    }

    // A database that does not answer in time is what it was.
    private async Task<bool?> IsPrimaryAsync(CancellationToken cancellationToken)
    {
        try
        {
            var instance = await database
                .DescribeAsync(members: false, cancellationToken)
                .WaitAsync(options.Fencing.Interval, time, cancellationToken);
            if (!instance.Answers)
            {
                return _wasPrimary;
            }
            if (
                instance.Senders.Any(sender =>
                    sender.SyncState is SyncState.SyncSync or SyncState.SyncQuorum
                    && sender.State == StreamState.StreamStreaming
                )
            )
            {
                contacts.SawStandby();
            }
            (_wasPrimary, _answeredPid) = (instance.Role is Role.Primary or Role.Normal, instance.Process.Pid);
        }
        catch (TimeoutException)
        {
            // As above.
        }

        return _wasPrimary;
    }
}
