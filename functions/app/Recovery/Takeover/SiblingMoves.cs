using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Recovery.Fencing;
using Ham4Db.Functions.Recovery.Replicas;

namespace Ham4Db.Functions.Recovery.Takeover;

/// <summary>
/// The moves of the candidate's siblings in one takeover. Their sessions are opened at once. Those that the plan moves ahead go while clients still write;
/// the others, and any that was not ready for that, while the candidate is promoted.
/// </summary>
internal sealed class SiblingMoves
{
    // A sibling that is slow delays no takeover for longer.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource<bool> _cutOff = Signal();
    private readonly TaskCompletionSource<bool> _promoting = Signal();
    private readonly Dictionary<InstanceKey, Sibling> _ahead;
    private readonly Task<RepointResult> _early;
    private readonly Task<RepointResult> _late;
    private readonly TimeProvider _time;
    private readonly CancellationToken _cancellationToken;

    public SiblingMoves(
        RepointReplicas replicas,
        FencingToken ticket,
        RecoveryPlan plan,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        (_time, _cancellationToken) = (time, cancellationToken);
        _ahead = plan
            .Steps.Where(s => s.Kind == PlanStepKind.StopReceiver)
            .ToDictionary(s => s.Target, s => new Sibling(s, Signal(), Signal()));
        _early = replicas.RepointAsync(
            ticket,
            plan with
            {
                Steps = [.. plan.Steps.Where(s => _ahead.ContainsKey(s.Target))],
            },
            cancellationToken,
            CutOffAsync
        );
        _late = replicas.RepointAsync(
            ticket,
            plan with
            {
                Steps = [.. plan.Steps.Where(s => !_ahead.ContainsKey(s.Target))],
            },
            cancellationToken,
            _ => _promoting.Task
        );
    }

    /// <summary>Moves those that go ahead.</summary>
    /// <param name="catchUpAsync">Waits until the candidate has what the old primary has at that moment, and says whether it does.</param>
    public async Task MoveAheadAsync(Func<Task<bool>> catchUpAsync)
    {
        _cutOff.SetResult(true);
        await WaitAsync(Task.WhenAny(Task.WhenAll(_ahead.Values.Select(s => s.IsCutOff.Task)), _early));
        // A move drops the relay log, which may hold the only copy of an acknowledged commit: the candidate must have that first.
        var cutOff = _ahead.Values.Where(s => s.IsCutOff.Task is { IsCompleted: true, Result: true }).ToList();
        if (!await catchUpAsync())
        {
            return;
        }
        foreach (var sibling in cutOff)
        {
            sibling.MayMove.SetResult(true);
        }
        if (cutOff.Count == _ahead.Count)
        {
            await WaitAsync(_early);
        }
    }

    /// <summary>Lets all others move: the candidate has everything.</summary>
    public void MoveRest() => _promoting.SetResult(true);

    /// <summary>Lets nobody else begin, and waits for those that have.</summary>
    public async Task<RepointResult> EndAsync()
    {
        _cutOff.TrySetResult(false);
        _promoting.TrySetResult(false);
        var results = await Task.WhenAll(_early, _late);
        return new RepointResult([.. results.SelectMany(r => r.Lost)], [.. results.SelectMany(r => r.Errors)]);
    }

    private static TaskCompletionSource<bool> Signal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task WaitAsync(Task task)
    {
        await task.WaitAsync(Patience, _time, _cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task<bool> CutOffAsync(FencedSession replica)
    {
        var sibling = _ahead[replica.Key];
        try
        {
            if (await await Task.WhenAny(_cutOff.Task, _promoting.Task) && !_promoting.Task.IsCompleted)
            {
                await replica.ChangeAsync(
                    RecoveryTimeline.StopReceiver,
                    sibling.Stop.Description,
                    session => session.StopReceiverAsync(_cancellationToken),
                    _cancellationToken
                );
                sibling.IsCutOff.SetResult(true);
            }
        }
        catch (InstanceOperationException)
        {
            // It moves with the rest.
        }
        finally
        {
            sibling.IsCutOff.TrySetResult(false);
        }

        return await await Task.WhenAny(sibling.MayMove.Task, _promoting.Task);
    }

    private sealed record Sibling(
        PlanStep Stop,
        TaskCompletionSource<bool> IsCutOff,
        TaskCompletionSource<bool> MayMove
    );
}
