using Ham4Db.Core.Gtid;
using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Makes a server forget transactions. It forgets all in between, so that what it is to remember is written to the timeline first: should the process die
/// after the server has forgotten everything, the next run reads it there.
/// </summary>
internal sealed class ForgetTransactionsStep(FleetStore store, LostTransactions lost, TimeProvider time)
    : IOperationStep
{
    private const string Remembered = "new-gtid-history";
    private const int Attempts = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    public string Action => StepAction.ForgetTransactions;

    public async Task RunAsync(StepRun run, CancellationToken cancellationToken)
    {
        var snapshot = await run.ProbeTargetAsync(cancellationToken);
        var begun = (await store.Steps.ListAsync(run.Ticket.Uid, cancellationToken)).FirstOrDefault(s =>
            s.Step == Remembered && s.Target == run.Step.Target
        );
        if (begun is null)
        {
            var refusal = await lost.SaveAsync(
                run.Ticket.ClusterId,
                run.Step.Target,
                run.Ticket.Uid,
                Replacement.KeepsTables,
                LogProof.None,
                cancellationToken
            );
            if (refusal is not null)
            {
                throw new InstanceOperationException(refusal);
            }
            var now = time.GetUtcNow();
            begun = new RecoveryStepRecord(
                run.Ticket.Uid,
                Remembered,
                run.Step.Target,
                await ComputeAsync(run, snapshot, cancellationToken),
                now,
                now,
                Error: ""
            );
            await store.Steps.SaveAsync(begun, cancellationToken);
        }

        await ReplaceAsync(run, begun.Message, cancellationToken);
    }

    /// <summary>A server that has forgotten everything must not be left so because a connection broke.</summary>
    private async Task ReplaceAsync(StepRun run, string history, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                if (attempt == 1)
                {
                    await run.Session.Binlog.ReplaceGtidHistoryAsync(history, cancellationToken);
                }
                else
                {
                    await run.ReconnectAsync(
                        session => ReplaceAnewAsync(session, history, cancellationToken),
                        cancellationToken
                    );
                }
                return;
            }
            catch (InstanceUnreachableException) when (attempt < Attempts)
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
            catch (InstanceUnreachableException exception)
            {
                throw new InstanceOperationException(
                    $"{run.Step.Target} may have lost its GTID history, which could not be restored: set {(IsMariaDb(history) ? "gtid_slave_pos" : "gtid_purged")} there to '{history}' before it replicates again. {exception.Message}",
                    exception
                );
            }
        }
    }

    private static async Task ReplaceAnewAsync(
        IInstanceSession session,
        string history,
        CancellationToken cancellationToken
    )
    {
        await session.StopReplicationAsync(cancellationToken);
        await session.Binlog.ReplaceGtidHistoryAsync(history, cancellationToken);
    }

    private static bool IsMariaDb(string history) => GtidSet.TryParse(GtidKind.MariaDb, history, out _);

    private async Task<string> ComputeAsync(StepRun run, InstanceSnapshot snapshot, CancellationToken cancellationToken)
    {
        var (executed, errant) = (
            GtidSet.Parse(snapshot.GtidKind, snapshot.ExecutedGtidSet),
            GtidSet.Parse(snapshot.GtidKind, run.Step.Value)
        );
        if (snapshot.GtidKind == GtidKind.Oracle)
        {
            return $"{executed.Subtract(errant)}";
        }
        // MariaDB's positions hide what came before the errant transactions: it is what the source had, or the successor when it was promoted.
        var state = await store.States.GetAsync(run.Ticket.ClusterId, cancellationToken);
        var common = state.Demoted.FirstOrDefault(d => d.Matches(snapshot)) is { } demoted
            ? demoted.PromotedAt
            : snapshot.Replication?.AppliedGtidSet ?? "";
        return common.Length > 0
            ? common
            : throw new InstanceOperationException(
                $"The last transaction that {run.Step.Target} shares with its cluster is not known. Nothing was changed: rebuild it"
            );
    }
}
