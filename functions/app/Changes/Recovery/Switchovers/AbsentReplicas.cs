using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>Keeps the standbys that missed a takeover from replaying the old primary's WAL past the promotion.</summary>
public sealed class AbsentReplicas(EpochSessionFactory sessions)
{
    private const string Step = "turn-away-replicas";

    /// <summary>Runs after the promotion, and therefore never fails the takeover.</summary>
    /// <returns>What went wrong.</returns>
    public async Task<IReadOnlyList<string>> TurnAwayAsync(
        EpochTicket ticket,
        RecoveryPlan plan,
        CancellationToken cancellationToken
    )
    {
        var absent = plan.LostReplicas.Select(lost => lost.Instance).Where(key => key != plan.OldPrimary).ToList();
        if (
            absent.Count == 0
            || plan.OldPrimary.Engine != DatabaseEngine.PostgreSql
            || plan.Switchover is { ShutsDown: true }
        )
        {
            return [];
        }

        try
        {
            await using var old = await sessions.OpenAsync(ticket, plan.OldPrimary, cancellationToken);
            await old.ChangeAsync(
                Step,
                $"Drop the idle slots of {string.Join(", ", absent)} on {plan.OldPrimary}.",
                session => session.TurnAwayReplicasAsync(absent, cancellationToken),
                cancellationToken
            );
            return [];
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or RecoveryStoppedException)
        {
            return
            [
                $"Stop {plan.OldPrimary} before {string.Join(", ", absent)} can connect to it: {exception.Message}",
            ];
        }
    }
}
