using Ham4Db.Core;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>
/// The only way to change a server. The session holds the cluster's lock there, and hands out its changing half only
/// after a check that its owner is still in charge.
/// </summary>
/// <param name="session">The connection.</param>
/// <param name="ticket">The recovery or operation under which steps are recorded.</param>
/// <param name="ensureInChargeAsync">Throws unless the owner may still change the server.</param>
/// <param name="timeline">Records steps.</param>
public sealed class EpochSession(
    IInstanceSession session,
    EpochTicket ticket,
    Func<CancellationToken, Task<ClusterState>> ensureInChargeAsync,
    RecoveryTimeline timeline
) : IAsyncDisposable
{
    private bool _isAuthorized;

    /// <summary>The instance.</summary>
    public InstanceKey Key => session.Key;

    /// <summary>The session, for reading.</summary>
    public IUncheckedSession Session => session;

    /// <summary>Makes one change and records it.</summary>
    /// <exception cref="RecoverySupersededException">The recovery or operation is no longer the one in charge.</exception>
    public Task ChangeAsync(
        string step,
        string message,
        Func<IInstanceSession, Task> change,
        CancellationToken cancellationToken
    ) =>
        timeline.StepAsync(
            ticket,
            step,
            Key,
            message,
            async () =>
            {
                var state = await EnsureInChargeAsync(cancellationToken).WaitAsync(cancellationToken);
                if (step == RecoveryTimeline.Promote)
                {
                    AssertPromotion(state);
                }

                await change(session);
            },
            cancellationToken
        );

    /// <summary>Makes a change that the timeline does not show.</summary>
    /// <exception cref="RecoverySupersededException">The owner is no longer in charge.</exception>
    public async Task ApplyAsync(Func<IInstanceSession, Task> change, CancellationToken cancellationToken)
    {
        await EnsureInChargeAsync(cancellationToken);
        await change(session);
    }

    /// <summary>
    /// Completes or reverts a change of this session without a second check, so that a stalled store cannot hold it up.
    /// </summary>
    /// <exception cref="RecoverySupersededException">Nothing was checked yet, and the owner is no longer in charge.</exception>
    public async Task FollowUpAsync(Func<IInstanceSession, Task> change, CancellationToken cancellationToken)
    {
        if (!_isAuthorized)
        {
            await EnsureInChargeAsync(cancellationToken);
        }

        await change(session);
    }

    /// <summary>Throws unless the owner is in charge.</summary>
    /// <exception cref="RecoverySupersededException">It is not.</exception>
    public async Task<ClusterState> EnsureInChargeAsync(CancellationToken cancellationToken)
    {
        var state = await ensureInChargeAsync(cancellationToken);
        _isAuthorized = true;
        return state;
    }

    /// <summary>Replaces the check of the store, because the caller has just proven its locks on the servers.</summary>
    internal void AuthorizeByLocks() => _isAuthorized = true;

    /// <summary>What this server, the primary, needs to accept writes again.</summary>
    /// <exception cref="RecoverySupersededException">The recovery or operation is no longer the one in charge.</exception>
    internal async Task<CommitSettings> ReadReopeningAsync(CancellationToken cancellationToken)
    {
        var snapshot = await session.ProbeAsync(cancellationToken);
        var state = await EnsureInChargeAsync(cancellationToken);
        return CommitSettings.ForReopening(state, snapshot);
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync() => session.DisposeAsync();

    /// <summary>Throws unless <paramref name="ticket"/> is that of the cluster's active recovery or operation.</summary>
    /// <returns>The state in which it is.</returns>
    public static async Task<ClusterState> EnsureInChargeAsync(
        FleetStore store,
        EpochTicket ticket,
        CancellationToken cancellationToken
    )
    {
        var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);
        var active = state.ActiveRecovery?.Uid ?? state.ActiveOperation?.Uid;
        if (state.Epoch != ticket.Epoch || active != ticket.Uid)
        {
            throw new RecoverySupersededException(
                state.Epoch == ticket.Epoch
                    ? $"{ticket.Uid} has already ended, or another manager has superseded it. Nothing was changed."
                    : $"{ticket.Uid} (epoch {ticket.Epoch}) was superseded by a newer recovery or operation: the epoch is {state.Epoch}. Nothing was changed."
            );
        }

        return state;
    }

    private void AssertPromotion(ClusterState state)
    {
        var plan = state.ActiveRecovery?.Plan;
        Invariant.Assert(plan is { IsExecutable: true }, "A promotion follows a stored plan without blockers.");
        Invariant.Assert(plan.Candidate == Key && Key != plan.OldPrimary, "Only the plan's candidate is promoted.");
        Invariant.Assert(
            state.Demoted.Any(demoted => demoted.Key == plan.OldPrimary),
            "The old primary's demotion is stored before its successor is promoted."
        );
    }
}
