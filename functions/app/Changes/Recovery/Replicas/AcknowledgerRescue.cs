using Ham4Db.Core.Health;
using Ham4Db.Core.Operations;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Ends the clients of a replica that is slow to follow its new source, such as a backup or a report that holds a lock.
/// It does so only while that source's commits wait for a replica: otherwise the backup matters more.
/// </summary>
public sealed class AcknowledgerRescue(EngineRegistry engines, RecoveryTimeline timeline, TimeProvider time)
{
    private const string Step = "end-clients";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Returns when the move has ended, or when nothing more can be done for it.</summary>
    /// <param name="moving">The move under way.</param>
    /// <param name="replica">The replica's session, which the move is using.</param>
    /// <param name="ticket">The right to change the cluster.</param>
    /// <param name="step">The step that is being carried out.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task WatchAsync(
        Task moving,
        EpochSession replica,
        EpochTicket ticket,
        PlanStep step,
        CancellationToken cancellationToken
    )
    {
        await Task.WhenAny(moving, Task.Delay(Patience, time, cancellationToken));
        if (moving.IsCompleted || !EngineOperations.KillsClients(step.Target))
        {
            return;
        }

        var source = step.Source!.Value;
        var outcome = await engines.For(source).ProbeAsync(source, FailoverTimeouts.Probe, cancellationToken);

        // Commits that wait can hold up a probe.
        var isNeeded = outcome.Snapshot is { } primary
            ? primary.SemiSync.SourceActive && CommitCheck.LacksAcknowledgers(primary)
            : outcome.Failure!.IsPartial;
        if (!isNeeded || moving.IsCompleted)
        {
            return;
        }

        var message =
            $"Kill the client connections on {step.Target}: they may keep it from acknowledging the commits of {source}.";
        try
        {
            await timeline.StepAsync(ticket, Step, step.Target, message, EndClientsAsync, cancellationToken);
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            // The timeline has the error, and the move reports its own outcome.
        }

        async Task EndClientsAsync()
        {
            await replica.EnsureInChargeAsync(cancellationToken);
            await using var second = await engines
                .For(step.Target)
                .OpenUncheckedAsync(step.Target, ProbeTimeouts.Patient, cancellationToken);
            var clients = await second.KillClientConnectionsAsync(cancellationToken);
            if (clients.Left.Count > 0)
            {
                throw new InstanceOperationException(
                    $"These clients could not be disconnected: {string.Join("; ", clients.Left)}."
                );
            }
        }
    }
}
