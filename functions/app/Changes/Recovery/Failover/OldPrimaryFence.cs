using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Fences old primaries, and records a fence as done only if it is confirmed.</summary>
public sealed class OldPrimaryFence(
    EngineRegistry engines,
    EpochSessionFactory sessions,
    WriteFence fence,
    FleetStore store,
    RecoveryTimeline timeline,
    ILogger<OldPrimaryFence> logger
)
{
    private static readonly TimeSpan FormerPrimaryTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Fences a primary that answers.</summary>
    public async Task<StepResult> FenceLivingAsync(
        EpochTicket ticket,
        InstanceKey key,
        string message,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var primary = await sessions.OpenAsync(ticket, key, cancellationToken);
            var isConfirmed = await fence.CloseGivenUpAsync(ticket, primary, message, cancellationToken);
            return isConfirmed ? StepResult.Done : StepResult.Unknown(RecoveryRecord.Unfenced(key));
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            return StepResult.NotDone(
                $"{key} responds but cannot be fenced: {exception.Message} Promoting another instance would make two writable primaries. Stop that server, and run 'ham4db recover {key}'."
            );
        }
    }

    /// <summary>Has its agent stop a primary that answers, on an engine whose fence does that.</summary>
    public Task<StepResult> StopLivingAsync(EpochTicket ticket, InstanceKey key, CancellationToken cancellationToken) =>
        RequestAsync(
            ticket,
            key,
            $"Stop {key}, and prevent it from starting as a primary.",
            isDown: false,
            StopTimeout,
            cancellationToken
        );

    /// <summary>Sends a fence request to a primary that does not answer.</summary>
    /// <param name="ticket">The recovery.</param>
    /// <param name="step">The plan's step.</param>
    /// <param name="isDown">Its process is known to be gone, which confirms that it accepts no writes.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task<StepResult> FenceSilentAsync(
        EpochTicket ticket,
        PlanStep step,
        bool isDown,
        CancellationToken cancellationToken
    )
    {
        var message = isDown
            ? $"{step.Target} refuses connections and is assumed to be down. It is made read-only when it returns."
            : step.Description;
        return RequestAsync(ticket, step.Target, message, isDown, FailoverTimeouts.DeadPrimary, cancellationToken);
    }

    /// <summary>Fences the other servers that may be writable: earlier primaries and lost co-primaries.</summary>
    public Task FenceFormerAsync(EpochTicket ticket, RecoveryPlan plan, CancellationToken cancellationToken) =>
        Task.WhenAll(
            plan.Steps.Where(s => s.Kind == PlanStepKind.FenceOldPrimary && s.Target != plan.OldPrimary)
                .Select(step => FenceFormerAsync(ticket, step, cancellationToken))
        );

    private async Task FenceFormerAsync(EpochTicket ticket, PlanStep step, CancellationToken cancellationToken)
    {
        var members = await store.Members.ListAsync(ticket.ClusterId, cancellationToken);
        var member = members.FirstOrDefault(m => m.Key == step.Target);
        var timeout = member is { IsLastCheckValid: true } ? FailoverTimeouts.Probe : FormerPrimaryTimeout;
        var isDown = member is { RefusesConnections: true };
        await RequestAsync(ticket, step.Target, step.Description, isDown, timeout, cancellationToken);
    }

    private async Task<StepResult> RequestAsync(
        EpochTicket ticket,
        InstanceKey key,
        string message,
        bool isDown,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await timeline.StepAsync(ticket, RecoveryTimeline.Fence, key, message, SendAsync, cancellationToken);
            return StepResult.Done;
        }
        catch (InstanceOperationException exception)
        {
            Log.NotFenced(logger, exception.Message);
            return StepResult.Unknown(exception.Message);
        }

        async Task SendAsync()
        {
            // The request uses a kept connection, which no lock protects, so the epoch is checked here.
            await EpochSession.EnsureInChargeAsync(store, ticket, cancellationToken);
            var isConfirmed = await engines.For(key).TryFenceAsync(key, timeout, cancellationToken);
            if (!isConfirmed && !isDown)
            {
                throw new InstanceOperationException(RecoveryRecord.Unfenced(key)) { MayStillHappen = true };
            }
        }
    }
}
