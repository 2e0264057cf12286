using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// The moves of the candidate's siblings in one switchover. Their sessions are opened at once. Those that the plan moves
/// ahead go while clients still write, and the others while the candidate is promoted.
/// </summary>
internal sealed class SiblingMoves
{
    // Clients still write during this wait.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource<bool> _promoting = Signal();
    private readonly List<Sibling> _siblings = [];
    private readonly RecoveryPlan _plan;
    private readonly TimeProvider _time;
    private readonly CancellationToken _cancellationToken;

    public SiblingMoves(
        RepointReplicas replicas,
        EpochTicket ticket,
        RecoveryPlan plan,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        (_plan, _time, _cancellationToken) = (plan, time, cancellationToken);
        foreach (var step in plan.Steps.Where(s => s.Kind == PlanStepKind.Repoint))
        {
            var goesAhead = plan.Steps.Any(s => s.Kind == PlanStepKind.StopReceiver && s.Target == step.Target);
            var sibling = new Sibling(step, goesAhead);
            var earlier = _siblings
                .Where(s => !s.GoesAhead && s.Step.Stage < step.Stage)
                .Select(s => s.Moving)
                .ToList();
            sibling.Moving = replicas.RepointAsync(ticket, plan with { Steps = [step] }, cancellationToken, replica =>
                AwaitTurnAsync(sibling, earlier, replica)
            );
            _siblings.Add(sibling);
        }
    }

    /// <summary>Moves those that go ahead, which also proves that they can follow the candidate.</summary>
    /// <param name="catchUpAsync">Waits until the candidate has what the old primary has at that moment.</param>
    /// <exception cref="InstanceOperationException">One of them does not follow the candidate.</exception>
    public async Task MoveAheadAsync(Func<Task> catchUpAsync)
    {
        var ahead = _siblings.FindAll(sibling => sibling.GoesAhead);
        if (ahead.Count == 0)
        {
            return;
        }

        try
        {
            await Task.WhenAll(ahead.Select(StopAsync)).WaitAsync(Patience, _time, _cancellationToken);

            // A move drops the relay log, which may hold the only copy of an acknowledged commit.
            await catchUpAsync();
            await Task.WhenAll(ahead.Select(MoveAsync)).WaitAsync(Patience, _time, _cancellationToken);
        }
        catch (TimeoutException)
        {
            var slow = string.Join(", ", ahead.Where(s => !s.Moving.IsCompleted).Select(s => s.Step.Target));
            throw new InstanceOperationException(
                $"{slow} did not follow {_plan.Candidate} within {Patience.TotalSeconds:F0} s. A lock or a long transaction may hold up replication there. Writes were not stopped."
            );
        }
    }

    /// <summary>
    /// Stops the receivers of PostgreSQL standbys. A primary that keeps running keeps writing WAL, and a standby that
    /// receives more of it than the candidate can never follow.
    /// </summary>
    /// <exception cref="InstanceOperationException">A receiver was not stopped.</exception>
    public Task StopReceivingAsync(CancellationToken deadline) =>
        _plan.OldPrimary.Engine == DatabaseEngine.PostgreSql
            ? Task.WhenAll(_siblings.Where(sibling => !sibling.MayMove.Task.IsCompleted).Select(StopAsync))
                .WaitAsync(deadline)
            : Task.CompletedTask;

    /// <summary>The promotion has begun, and cannot be undone without asking the candidate.</summary>
    public bool IsPromoting { get; private set; }

    /// <summary>Notes that, and lets the others move during the promotion.</summary>
    public void BeginPromotion()
    {
        IsPromoting = true;

        // An openGauss primary that does not step down still needs its standbys, and they find a new one automatically.
        if (_plan.OldPrimary.Engine != DatabaseEngine.OpenGauss)
        {
            MoveRest();
        }
    }

    /// <summary>Lets all others move: the candidate has everything.</summary>
    public void MoveRest() => _promoting.TrySetResult(true);

    /// <summary>Lets no further move begin, and waits for those that have.</summary>
    public async Task<RepointResult> EndAsync()
    {
        _promoting.TrySetResult(false);
        var results = await Task.WhenAll(_siblings.Select(sibling => sibling.Moving));
        return new RepointResult([.. results.SelectMany(r => r.Lost)], [.. results.SelectMany(r => r.Errors)]);
    }

    private static TaskCompletionSource<bool> Signal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static async Task StopAsync(Sibling sibling)
    {
        sibling.MustStop.SetResult(true);
        await Task.WhenAny(sibling.IsStopped.Task, sibling.Moving);
        if (!sibling.IsStopped.Task.IsCompleted)
        {
            ThrowIfFailed(await sibling.Moving);
        }
    }

    private static async Task MoveAsync(Sibling sibling)
    {
        sibling.MayMove.SetResult(true);
        ThrowIfFailed(await sibling.Moving);
    }

    private static void ThrowIfFailed(RepointResult result)
    {
        if (result.Errors is [var error, ..])
        {
            throw new InstanceOperationException($"{error.TrimEnd('.')}.");
        }
    }

    /// <returns>Whether the replica is to move.</returns>
    private async Task<bool> AwaitTurnAsync(Sibling sibling, IEnumerable<Task> earlier, EpochSession replica)
    {
        await Task.WhenAny(sibling.MustStop.Task, _promoting.Task);
        if (!_promoting.Task.IsCompleted)
        {
            await replica.ChangeAsync(
                RecoveryTimeline.StopReceiver,
                $"Stop {replica.Key} receiving from {_plan.OldPrimary}.",
                session => session.StopStreamingAsync(_cancellationToken),
                _cancellationToken
            );
            sibling.IsStopped.SetResult(true);
        }

        var whyNotMove = await await Task.WhenAny(sibling.MayMove.Task, _promoting.Task);
        await Task.WhenAll(earlier);
        return whyNotMove;
    }

    private sealed record Sibling(PlanStep Step, bool GoesAhead)
    {
        public TaskCompletionSource<bool> MustStop { get; } = Signal();

        public TaskCompletionSource<bool> IsStopped { get; } = Signal();

        public TaskCompletionSource<bool> MayMove { get; } = Signal();

        public Task<RepointResult> Moving { get; set; } = null!;
    }
}
