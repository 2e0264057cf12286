using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>Points a replica at a source with the position that it has. The source may be dead: then the replica waits for it.</summary>
internal sealed class RepointInPlaceStep : IOperationStep
{
    public string Action => StepAction.RepointInPlace;

    public async Task RunAsync(StepRun run, CancellationToken cancellationToken)
    {
        var source = run.Step.Source!.Value;
        await run.ProbeTargetAsync(cancellationToken);
        var change = new SourceChange(source) { FindOptionsAsync = () => ReadPositionAsync(run, cancellationToken) };
        await Repointing.RunAsync(run.Session, change, cancellationToken);
        try
        {
            await run.Session.StartReplicationAsync(cancellationToken);
        }
        catch (InstanceOperationException exception)
        {
            var answer = await run.Engines.For(source).PingAsync(source, TimeSpan.FromSeconds(1), cancellationToken);
            if (answer.IsAlive)
            {
                throw new InstanceOperationException(
                    $"{run.Step.Target} is pointed at {source}, but: {exception.Message}",
                    exception
                );
            }
        }
    }

    private static async Task<RepointOptions> ReadPositionAsync(StepRun run, CancellationToken cancellationToken)
    {
        var status = (await run.ProbeTargetAsync(cancellationToken)).Replication!;
        return new() { Position = status.UsesGtid ? null : status.Executed };
    }
}
