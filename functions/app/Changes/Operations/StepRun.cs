using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>What a step works with.</summary>
/// <param name="Ticket">The right to change the cluster.</param>
/// <param name="Step">The step.</param>
/// <param name="Session">The session on its target, which holds the cluster's lock there.</param>
/// <param name="Engines">Other instances, for reading.</param>
public sealed record StepRun(EpochTicket Ticket, OperationStep Step, IInstanceSession Session, EngineRegistry Engines)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromSeconds(120);

    /// <summary>Makes changes over a new fenced session on the target, after the first one was lost.</summary>
    public required Func<Func<IInstanceSession, Task>, CancellationToken, Task> ReconnectAsync { get; init; }

    /// <summary>Looks at another instance.</summary>
    /// <exception cref="InstanceUnreachableException">It does not answer.</exception>
    public async Task<InstanceSnapshot> ProbeAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var outcome = await Engines.For(key).ProbeAsync(key, ProbeTimeout, cancellationToken);
        return outcome.Snapshot ?? throw new InstanceUnreachableException(outcome.Failure!);
    }

    /// <summary>Looks at the target, which must still have the source of the plan, or the one that the step gives it.</summary>
    /// <exception cref="InstanceOperationException">Another operator gave it a different source.</exception>
    public async Task<InstanceSnapshot> ProbeTargetAsync(CancellationToken cancellationToken)
    {
        var snapshot = await Session.ProbeAsync(cancellationToken);
        var source = snapshot.Replication?.Source;
        if (source == Step.From || (Step.Source is not null && source == Step.Source))
        {
            return snapshot;
        }
        var now = source is null ? "has no source" : $"replicates from {source}";
        var then = Step.From is null ? "had no source" : $"replicated from {Step.From}";
        throw new InstanceOperationException(
            $"{Step.Target} {now}, and {then} when this was planned: another operator changed that. It was left unchanged."
        );
    }

    /// <summary>Whether the target has its new source already: an earlier run has brought it there.</summary>
    public bool HasMoved(InstanceSnapshot target) =>
        Step.Source is { } source && target.Replication?.Source == source && source != Step.From;

    /// <summary>Looks at another instance, which must not be replicating, so that its positions are final.</summary>
    /// <exception cref="InstanceOperationException">It replicates.</exception>
    public async Task<InstanceSnapshot> ProbeStandingAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var snapshot = await ProbeAsync(key, cancellationToken);
        return
            snapshot.Replication
                is { Receiver: ReplicationThreadState.Stopped, Applier: ReplicationThreadState.Stopped }
            ? snapshot
            : throw new InstanceOperationException(
                $"{key} should be stopped but is replicating, or its source was reset: another operator changed that. {Step.Target} was left where it is."
            );
    }

    /// <summary>Lets the target apply up to a position and leaves it stopped there.</summary>
    /// <param name="position">The position in the log of its source.</param>
    /// <param name="whose">Whose position that is.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="InstanceOperationException">It does not get there.</exception>
    public async Task ApplyUntilAsync(
        BinlogCoordinates position,
        InstanceKey whose,
        CancellationToken cancellationToken
    )
    {
        if (!await Session.Binlog.ApplyUntilAsync(position, ApplyTimeout, cancellationToken))
        {
            throw new InstanceOperationException(
                $"{Step.Target} did not apply up to {position}, the position of {whose}, within {ApplyTimeout.TotalSeconds:F0} s."
            );
        }
    }
}
