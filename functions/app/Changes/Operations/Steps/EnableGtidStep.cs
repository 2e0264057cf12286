using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>Lets a replica position itself by GTID. One that cannot go on so goes back to its coordinates.</summary>
internal sealed class EnableGtidStep : IOperationStep
{
    public string Action => StepAction.EnableGtid;

    public async Task RunAsync(StepRun run, CancellationToken cancellationToken)
    {
        var session = run.Session;
        await run.ProbeTargetAsync(cancellationToken);
        await session.StopReplicationAsync(cancellationToken);
        var before = (await run.ProbeTargetAsync(cancellationToken)).Replication!;
        await session.Binlog.SetGtidPositioningAsync(enabled: true, cancellationToken);
        try
        {
            await session.StartReplicationAsync(cancellationToken);
        }
        catch (InstanceOperationException exception) when (!before.UsesGtid && !before.Executed.IsEmpty)
        {
            var change = new SourceChange(before.Source)
            {
                Options = new() { Position = before.Executed },
                StopsFirst = false,
            };
            await Repointing.RunAsync(session, change, cancellationToken);
            await session.StartReplicationAsync(cancellationToken);
            throw new InstanceOperationException(
                $"{run.Step.Target} cannot replicate by GTID and uses coordinates again: {exception.Message}",
                exception
            );
        }
    }
}
