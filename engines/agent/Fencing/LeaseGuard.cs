using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Fencing;

/// <summary>Suspends a primary whose <see cref="WriteLease"/> has expired, and later resumes or stops it.</summary>
/// <remarks>
/// Unlike a read-only setting, SIGSTOP waits for no lock and exempts no account. Unlike a kill, it loses nothing and
/// does not make a service manager restart the server.
/// </remarks>
internal sealed class LeaseGuard(
    AgentOptions options,
    IDatabase database,
    WriteLease lease,
    WitnessPoll witnesses,
    Watchdogs watchdogs,
    OperationDesk desk,
    PauseFile pause,
    VoterFile voter,
    StateStore store,
    ServerProcess process,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly Lock _signals = new();
    private StoredLease _saved = lease.State;
    private volatile int _readerPid;
    private volatile bool _isRetiring;
    private string _problem = "";
    private string _unreached = "";

    private DatabaseProcess Server => process.Read().Process;

    private OperationProgress Progress => new OperationProgress(desk, "(self-fencing)", logger);

    private bool MayResume => lease.Holds && !lease.IsReplaced && !IsDownAndCutOff;

    // Before the promotion of another site, an operator stops the servers of this one, and may leave the agents running.
    private bool IsDownAndCutOff =>
        lease is { State.HasStandbySite: true, IsCutOff: true } && database.CanDemote && !Server.Alive;

    // The fence keeps openGauss from running as a primary, and its rejoin starts it before a manager disowns it.
    private bool IsFenced => database is { CanFence: true, CanDemote: false } && desk.State.FenceReason is not null;

    // No manager replaces a paused primary. One that was suspended before the pause may have a successor already.
    private bool IsExempt =>
        (pause.IsActive && !(lease.State.IsSuspended && Server.State == "T")) || voter.IsClosed(process.Identify);

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        lock (_signals)
        {
            watchdogs.Release();
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The previous agent may have died between the signal and its record.
        if (lease.IsRequired && Server.State == "T")
        {
            lease.Change(state => state with { IsSuspended = true });
        }
        watchdogs.FeedFor(options.Fencing.Lease * 2);
        GuardSiteReturn();
        var firstPoll = witnesses.RunAsync(stoppingToken);
        var polling = KeepPollingAsync(firstPoll, stoppingToken);
        if (!lease.State.IsSuspended)
        {
            // A server that has outlived its agent has had no fence meanwhile, and a busy host is slow to connect.
            // One that has restarted may have been replaced long ago.
            var limit = Server.Pid == lease.State.WriterPid ? options.Fencing.Lease : options.Fencing.Lease / 4;

            // The server may have become a replica while no agent ran, and must not be suspended as a primary.
            var observing = Task.WhenAny(
                ObserveAsync(stoppingToken),
                Task.Delay(options.Fencing.Lease / 4, time, stoppingToken)
            );
            await Task.WhenAll(lease.AwaitFirstRenewalAsync(limit, firstPoll, stoppingToken), observing);
        }

        // The loops are separate so that no peer, query or disk write can delay the suspension.
        await Task.WhenAll(
            RepeatAsync(Tick, EnforceAsync, stoppingToken),
            RepeatAsync(Tick, SettleAsync, stoppingToken),
            polling,
            RepeatAsync(options.Fencing.Renewal, ObserveAsync, stoppingToken)
        );
    }

    private void GuardSiteReturn()
    {
        if (IsExempt || voter.IsEnrolled)
        {
            return;
        }

        try
        {
            lease.Change(state => SiteReturn.Guard(state, Server, database));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The suspension needs no disk.
            lease.Change(state => state with { IsSuspended = true, AwaitsManager = true });
            Log.LeaseStepFailed(logger, e.Message);
        }
    }

    private async Task KeepPollingAsync(Task firstPoll, CancellationToken stopping)
    {
        await firstPoll;
        await RepeatAsync(options.Fencing.Renewal, PollAsync, stopping);
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        await witnesses.RunAsync(cancellationToken);
        var unreached = string.Join(", ", lease.UnreachedWitnesses);
        if (unreached.Length > 0 && unreached != _unreached)
        {
            Log.Unconfirmed(logger, unreached);
        }

        _unreached = unreached;
    }

    private async Task RepeatAsync(TimeSpan interval, Func<CancellationToken, Task> step, CancellationToken stopping)
    {
        while (true)
        {
            var delay = Task.Delay(lease.IsRequired ? interval : options.Fencing.Renewal, time, stopping);
            try
            {
                await step(stopping);
            }
            catch (Exception e) when (!stopping.IsCancellationRequested)
            {
                // No failure may end a loop, because the managers rely on it.
                if (_problem != e.Message)
                {
                    Log.LeaseStepFailed(logger, e.Message);
                }
                _problem = e.Message;
            }
            await delay;
        }
    }

    private Task EnforceAsync(CancellationToken cancellationToken)
    {
        lock (_signals)
        {
            if (IsExempt && (lease.IsRequired || lease.State.IsSuspended))
            {
                lease.Change(state => state.Release());
            }

            var wasSuspended = lease.State.IsSuspended;

            // A drill suspends a server too, and never resumes one that was replaced.
            var isReplacedInDrill = lease.IsReplaced && Server.State == "T";
            var mayRun = wasSuspended || isReplacedInDrill ? MayResume : lease.Holds;
            if (!mayRun && Server is var server && MayWrite(server))
            {
                process.Suspend(server.Pid);
                lease.Change(state => state with { IsSuspended = true });
                if (!wasSuspended)
                {
                    Log.Suspended(logger, lease.Confirmations, lease.State.Witnesses.Count);
                }
            }
            watchdogs.Feed(isEnforced: !mayRun);
        }
        return Task.CompletedTask;
    }

    // A process that does not answer is what it last said, or else what its files made it at its start.
    private bool MayWrite(DatabaseProcess server) =>
        server.Alive
        && server.Pid != _readerPid
        && (server.Pid == lease.State.WriterPid || !(IsFenced || database.StartsReadOnly(server.Pid)));

    private async Task ObserveAsync(CancellationToken cancellationToken)
    {
        // A new primary gets its witnesses at its next heartbeat, and a restart of the agent must not suspend it before.
        if (
            lease is { IsRequired: false, State.HasStandbySite: true }
            && database.CanDemote
            && Server is { Alive: true } promoted
            && !database.StartsReadOnly(promoted.Pid)
        )
        {
            lease.Change(state => state with { WriterPid = promoted.Pid });
        }

        // The read-only process that replaces a retired one must not be taken for a writer: nothing would resume it.
        if (!lease.IsRequired || _isRetiring || Server is not { Alive: true, State: not "T" } server)
        {
            return;
        }

        // The fence must not depend on the agent's login, which a full server refuses. A grant can outlast the process
        // that it was meant for, so it says nothing about one that was started as a standby.
        if (lease.IsGranted && !(database.CanDemote && database.StartsReadOnly(server.Pid)))
        {
            lease.Change(state => state with { WriterPid = server.Pid });
        }

        var instance = await database.DescribeAsync(members: false, cancellationToken);
        if (instance is { Answers: true, Role: Role.Primary or Role.Normal })
        {
            lease.Change(state => state with { WriterPid = server.Pid });
            _readerPid = 0;
        }
        else if (instance.Answers || instance.WalEnd is not null)
        {
            _readerPid = server.Pid;
            await ForgetWitnessesOfReplicaAsync(instance, cancellationToken);
        }
        else if (lease.IsGranted)
        {
            _readerPid = 0;
        }
    }

    // Its former witnesses would suspend it right after its next promotion. Managers without their store cannot disown it.
    private async Task ForgetWitnessesOfReplicaAsync(Instance instance, CancellationToken cancellationToken)
    {
        if (
            instance.Answers
            && !lease.IsGranted
            && lease.Confirmations == 0
            && (await database.ReadSourceAsync(cancellationToken)).IsConnected
        )
        {
            lease.Change(state => state.IsSuspended || state.AwaitsManager ? state : state.Release());
        }
    }

    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!lease.State.AwaitsManager && desk.RunningId.Length == 0 && IsDownAndCutOff)
            {
                GuardSiteReturn();
            }
            if (lease.IsRequired && IsFenced && !Server.Alive)
            {
                lease.Change(state => state.Release());
            }
            else if (lease.State.IsSuspended)
            {
                await SettleSuspendedAsync(cancellationToken);
            }
            else if (lease.IsRequired && (lease.IsDisowned || (lease.IsReplaced && !MayWrite(Server))))
            {
                lease.Change(state => state.IsSuspended ? state : state.Release());
            }
        }
        finally
        {
            var state = lease.State;
            if (state != _saved)
            {
                store.SaveLease(state);
                _saved = state;
            }
        }
    }

    private async Task SettleSuspendedAsync(CancellationToken cancellationToken)
    {
        // Under elections, every server restarts inert, and the next term's record ends a suspended one.
        var isIdle = desk.RunningId.Length == 0 && !voter.IsEnrolled;
        if (MayResume)
        {
            await ResumeAsync(cancellationToken);
        }
        else if (isIdle && (lease.IsReplaced || await HasRejoinedAsync(cancellationToken)))
        {
            await RetireAsync(cancellationToken);
        }
        else if (isIdle && Server.State == "T")
        {
            database.BlockRestart();
        }
    }

    // A PostgreSQL that restarted while it was suspended is a standby too, but has no source and may get its role back.
    private async Task<bool> HasRejoinedAsync(CancellationToken cancellationToken) =>
        lease.IsDisowned && !MayWrite(Server) && (await database.ReadSourceAsync(cancellationToken)).IsConnected;

    private async Task ResumeAsync(CancellationToken cancellationToken)
    {
        await database.UnblockRestartAsync(Progress, cancellationToken);
        lock (_signals)
        {
            if (MayResume)
            {
                process.Resume(Server.Pid);
                lease.Change(state => state with { IsSuspended = false });
                Log.Resumed(logger);
            }
        }
    }

    // The server must never run again as it is, because it would acknowledge the commits that wait in its sockets.
    private async Task RetireAsync(CancellationToken cancellationToken)
    {
        _isRetiring = true;
        try
        {
            await StopWriterAsync(cancellationToken);
            lease.Change(state => state.Release());
        }
        finally
        {
            _isRetiring = false;
        }
    }

    private async Task StopWriterAsync(CancellationToken cancellationToken)
    {
        var server = Server;
        if (server.State != "T" && !MayWrite(server))
        {
            return;
        }

        Log.Retired(logger);
        if (database is { CanFence: true, CanDemote: false })
        {
            desk.SetFence("it was replaced while it was cut off");
        }

        await database.RetireAsync(Progress, cancellationToken);
    }
}
