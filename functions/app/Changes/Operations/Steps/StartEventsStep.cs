using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>Enables the scheduled events that a recovery has left disabled on the primary.</summary>
internal sealed class StartEventsStep(WriteFence fence) : IOperationStep
{
    public string Action => StepAction.StartEvents;

    public async Task RunAsync(StepRun run, CancellationToken cancellationToken)
    {
        run.Session.RecallEvents(await fence.ReadEventsAsync(run.Ticket.ClusterId, cancellationToken));

        // On MariaDB, an event of a privileged definer would write through a fence.
        if (await run.Session.ProbeAsync(cancellationToken) is { IsReadOnly: true })
        {
            throw new InstanceOperationException($"{run.Step.Target} is read-only.");
        }

        await run.Session.SetEventsAsync(enabled: true, cancellationToken);
    }
}
