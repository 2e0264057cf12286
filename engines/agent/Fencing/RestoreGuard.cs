using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Fencing;

/// <summary>Stops a protected PostgreSQL or openGauss primary that is starting from a backup, before a standby can connect to it.</summary>
/// <remarks>
/// Both start writable. A standby that is as old as the backup would acknowledge its commits, and a newer one
/// would overwrite its own WAL, both sooner than a manager's next probe.
/// </remarks>
internal sealed class RestoreGuard(
    AgentOptions options,
    IDatabase database,
    DataMark mark,
    ServerProcess process,
    WriteLease lease,
    TermFile term,
    PauseFile pause,
    VoterFile voter,
    OperationDesk desk,
    ActionRunner runner,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    /// <summary>The reason of its fence. The stored state has this text, so it must not change.</summary>
    public const string Reason = "its data was restored from a backup";

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan IdleTick = TimeSpan.FromSeconds(1);

    private (int Pid, DateTime Mark)? _written;
    private bool _wasReadOnly;
    private string _problem = "";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (database.CanFence && options.Fencing.UsesLease)
        {
            try
            {
                await LookAsync(stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                // A failure here must not end the agent, which guards the lease.
                Report(e.Message);
            }

            await Task.Delay(_written is null ? IdleTick : Tick, time, stoppingToken);
        }
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        // During a pause, a restore is the operator's intention. Under elections, a restored server starts inert.
        if (pause.IsActive || voter.IsEnrolled)
        {
            _written = null;
            return;
        }

        // An agent starts a server again when it withdraws a fence, so the mark counts until the lease has ended.
        if (_wasReadOnly && !lease.IsRequired)
        {
            _written = null;
        }

        if (process.Read().Process is not { Alive: true, Pid: var pid })
        {
            return;
        }

        _wasReadOnly = database.StartsReadOnly(pid);
        if (_wasReadOnly)
        {
            _written = _written is { } kept ? kept with { Pid = pid } : null;
        }
        else if (_written is { } written && written.Pid != pid && mark.Read() is { } found && found != written.Mark)
        {
            await JudgeRestoredAsync(pid, cancellationToken);
        }
        else if (!database.CanDemote && !lease.IsRequired)
        {
            // Until a standby has followed a new openGauss primary, the managers can replace it only while it runs.
            _written = null;
        }
        else if (_written is not null || term.Exists())
        {
            Advance(pid);
        }
    }

    // No file keeps openGauss a standby. Once its lease has ended, only its answer shows its role.
    private async Task JudgeRestoredAsync(int pid, CancellationToken cancellationToken)
    {
        if (database.CanDemote || (lease.IsRequired && desk.State.FenceReason is null))
        {
            await FenceAsync(pid, cancellationToken);
            return;
        }

        var instance = await database.DescribeAsync(members: false, cancellationToken);
        if (instance is { Answers: true, Role: Role.Primary or Role.Normal })
        {
            await FenceAsync(pid, cancellationToken);
        }
        else if (instance is { Answers: true, Role: Role.Standby or Role.CascadeStandby or Role.MainStandby })
        {
            Advance(pid);
        }
    }

    // A complete copy of the data directory may keep only whole seconds.
    private void Advance(int pid)
    {
        var now = DateTime.UnixEpoch.AddSeconds(time.GetUtcNow().ToUnixTimeSeconds());
        if (_written != (pid, now))
        {
            // After a failure, the file may have either time.
            _written = null;
            mark.Write(now);
            _written = (pid, now);
        }
    }

    private async Task FenceAsync(int pid, CancellationToken cancellationToken)
    {
        var id = $"restore-{time.GetTimestamp():x}";
        var fence = new ActRequest
        {
            OperationId = id,
            Action = Protocol.Action.Fence,
            Role = Role.Standby,
            Order = id,
            Epoch = desk.State.Epoch,
            Reason = Reason,
            WaitMs = RequestCheck.LongestWaitMs,
        };
        var operation = await runner.ActAsync(fence, caller: "", cancellationToken);
        if (operation.Status != OperationStatus.OperationSucceeded)
        {
            throw new ActionFailedException(operation.Message);
        }

        Log.RestoreStopped(logger, pid);

        // An operator who removes the fence has accepted this data.
        _written = null;
    }

    private void Report(string problem)
    {
        if (problem != _problem)
        {
            Log.LeaseStepFailed(logger, problem);
        }

        _problem = problem;
    }
}
