using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Carries out a command on a whole instance by the agent beside it. The instance may be down: no session is opened on it, and the agent does one action at a time.</summary>
public sealed class ControlInstance(
    EngineRegistry engines,
    AgentDirectory agents,
    DataOwnership ownership,
    LostTransactions lost
)
{
    /// <summary>Runs the step. Run twice, it waits for what the first run has begun.</summary>
    public async Task RunAsync(EpochTicket ticket, OperationStep step, CancellationToken cancellationToken)
    {
        var words = step.Value.Split(':');
        var (command, role) = (Enum.Parse<InstanceCommand>(words[0]), Enum.Parse<StartRole>(words[1]));
        var control = engines.For(step.Target).Control
            ?? throw new InstanceOperationException($"{step.Target} has no agent that could do that.");
        // What is known of agents may be some seconds old, or nothing in a process that has just begun.
        await agents.RefreshAsync(cancellationToken);
        var order = new ControlOrder(ticket.Uid, ticket.Epoch, role, step.Others.Count > 0 ? step.Others[0] : null);
        if (command == InstanceCommand.Build)
        {
            await ownership.EnsureAsync(step.Target, cancellationToken);
            await lost.EnsureSavedAsync(ticket, step.Target, step.IsForced, cancellationToken);
            order = order with { Server = await ownership.IdentifyAsync(step.Target, cancellationToken) };
        }
        await control.RunAsync(step.Target, command, order, cancellationToken);
    }
}
