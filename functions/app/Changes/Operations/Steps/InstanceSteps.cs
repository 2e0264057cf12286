using System.Globalization;
using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>The steps on a single instance that need nothing but its session.</summary>
internal static class InstanceSteps
{
    public static IReadOnlyList<IOperationStep> All { get; } =
    [
        new InstanceStep(StepAction.Reset, (run, stop) => run.Session.ResetReplicationAsync(stop)),
        new InstanceStep(StepAction.Detach, (run, stop) => run.Session.DetachAsync(stop)),
        new InstanceStep(StepAction.DisableGtid, (run, stop) =>
            run.Session.Binlog.SetGtidPositioningAsync(enabled: false, stop)
        ),
        new InstanceStep(StepAction.Delay, (run, stop) => run.Session.SetDelayAsync(Number(run), stop)),
        new InstanceStep(StepAction.Reconnect, (run, stop) => run.Session.ReconnectReceiverAsync(stop)),
        new InstanceStep(StepAction.FlushLogs, (run, stop) => run.Session.Binlog.FlushBinaryLogsAsync(stop)),
        new InstanceStep(StepAction.PurgeLogs, (run, stop) =>
            run.Session.Binlog.PurgeBinaryLogsAsync(run.Step.Value, stop)
        ),
        new InstanceStep(StepAction.SemiSyncSource, (run, stop) => run.Session.SetSemiSyncSourceAsync(IsOn(run), stop)),
        new InstanceStep(StepAction.SemiSyncReplica, SwitchSemiSyncReplicaAsync),
        new InstanceStep(StepAction.SemiSyncCount, (run, stop) =>
            run.Session.SetSemiSyncWaitCountAsync((int)Number(run), stop)
        ),
        new InstanceStep(StepAction.SemiSyncSafety, (run, stop) =>
            run.Session.SetSemiSyncSafetyAsync(Safety(run), stop)
        ),
        new InstanceStep(StepAction.StandbyNames, (run, stop) =>
            run.Session.SetStandbyNamesAsync(run.Step.Value, stop)
        ),
        new InstanceStep(StepAction.ReadOnly, (run, stop) => WriteAccess.RevokeAsync(run.Session, stop)),
        new InstanceStep(StepAction.EndClients, (run, stop) => run.Session.KillClientConnectionsAsync(stop)),
        new InstanceStep(StepAction.ShutOutClients, (run, stop) =>
            run.Session.Binlog.SetClientsShutOutAsync(shutOut: true, stop)
        ),
        new InstanceStep(StepAction.AdmitClients, (run, stop) =>
            run.Session.Binlog.SetClientsShutOutAsync(shutOut: false, stop)
        ),
        // A connection that is gone runs nothing, which is what was asked for.
        new InstanceStep(StepAction.KillQuery, (run, stop) => run.Session.KillQueryAsync(Number(run), stop)),
        new InstanceStep(StepAction.InjectEmpty, InjectAsync),
        new DrainAndStopStep(),
        new ReattachStep(),
        new EnableGtidStep(),
        new SkipTransactionStep(),
        new SkipEventsStep(),
    ];

    private static bool IsOn(StepRun run) => run.Step.Value == StepAction.On;

    private static SemiSyncSafety Safety(StepRun run)
    {
        var words = run.Step.Value.Split(' ');
        return new SemiSyncSafety(long.Parse(words[0], CultureInfo.InvariantCulture), bool.Parse(words[1]));
    }

    private static long Number(StepRun run) =>
        long.Parse(run.Step.Value, NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>The source learns of it when the replica connects.</summary>
    private static async Task SwitchSemiSyncReplicaAsync(StepRun run, CancellationToken cancellationToken)
    {
        var before = await run.Session.ProbeAsync(cancellationToken);
        await run.Session.SetSemiSyncReplicaAsync(IsOn(run), cancellationToken);

        // A receiver reads the setting when it starts, so one that is still trying to connect has the old value too.
        if (
            before.Replication is
            { Receiver: not ReplicationThreadState.Stopped, Applier: ReplicationThreadState.Running }
        )
        {
            await run.Session.ReconnectReceiverAsync(cancellationToken);
        }
    }

    private static async Task InjectAsync(StepRun run, CancellationToken cancellationToken)
    {
        var primary = await run.Session.ProbeAsync(cancellationToken);
        if (primary.IsReadOnly || primary.IsReplica)
        {
            throw new InstanceOperationException(
                $"{run.Step.Target} is no longer the writable primary: no empty transactions were written"
            );
        }
        await run.Session.Binlog.InjectEmptyTransactionsAsync(
            [.. Core.Gtid.GtidSet.Parse(primary.GtidKind, run.Step.Value).Each()],
            cancellationToken
        );
    }
}
