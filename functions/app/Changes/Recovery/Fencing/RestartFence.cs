using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Keeps a failed primary from restarting as a primary. The fence is set when the promotion begins, because until then
/// a primary that returns intact keeps its role.
/// </summary>
internal static class RestartFence
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Asks the old primary's agent, without waiting: its host may be dead.</summary>
    public static void Begin(
        EngineRegistry engines,
        BackgroundTasks background,
        RecoveryTimeline timeline,
        RecoveryStepInput input
    )
    {
        if (FindAgent(engines, input.Plan!.OldPrimary) is { } agent)
        {
            background.Track(Task.Run(() => HoldAsync(agent, timeline, input)));
        }
    }

    /// <summary>Sets the fence of a demoted server unless it has one, is a standby, or is being rebuilt.</summary>
    public static async Task EnsureAsync(
        EngineRegistry engines,
        InstanceSnapshot demoted,
        string recoveryUid,
        long epoch
    )
    {
        if (demoted.Key.Engine != DatabaseEngine.PostgreSql || FindAgent(engines, demoted.Key) is not { } agent)
        {
            return;
        }

        try
        {
            var order = new SetBackOrder(recoveryUid, epoch, "another server is the primary");
            var state = await agent.LookAsync(demoted, order, CancellationToken.None);
            if (state is { IsStopped: false, IsUnderWay: false, IsStandby: false, RejoinsWhileDown: true })
            {
                await agent.HoldAsync(demoted.Key, order, CancellationToken.None);
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // The next review of the demotion tries again.
        }
    }

    /// <summary>Removes the fence after a failover in which nobody was promoted.</summary>
    /// <returns>Problems to report.</returns>
    public static async Task<IReadOnlyList<string>> UndoAsync(
        EngineRegistry engines,
        RecoveryTimeline timeline,
        EpochTicket ticket,
        InstanceKey key,
        CancellationToken cancellationToken
    )
    {
        if (FindAgent(engines, key) is not { } agent)
        {
            return [];
        }

        try
        {
            var stopped = await timeline.BegunAsync(ticket, RejoinByRebuild.Stop, cancellationToken);
            await (
                stopped.Contains(key) && engines.For(key).CleanShutdown is { } shutdown
                    ? shutdown.ResumeAsync(key, OrderOf(ticket), cancellationToken)
                    : agent.ReleaseAsync(key, OrderOf(ticket), cancellationToken)
            );
            return [];
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return [$"{key} may start as a standby; remove its standby.signal file if it has one. {exception.Message}"];
        }
    }

    private static async Task HoldAsync(IStandbyRebuilder agent, RecoveryTimeline timeline, RecoveryStepInput input)
    {
        var (key, order) = (input.Plan!.OldPrimary, OrderOf(input.Ticket));
        try
        {
            await agent.HoldAsync(key, order, CancellationToken.None);
            if (key.Engine != DatabaseEngine.PostgreSql || input.Request.Outage is not { IsProcessDown: true })
            {
                return;
            }

            // The fence does not reach a start that has begun. A standby that the failover could not stop, such as one
            // that is starting too, would acknowledge that server's commits.
            var old = new InstanceSnapshot { Key = key, SeenAt = default };
            if (
                await agent.LookAsync(old, order, CancellationToken.None) is
                { IsStopped: false, IsStandby: false, RejoinsWhileDown: true }
            )
            {
                await timeline.StepAsync(
                    input.Ticket,
                    RejoinByRebuild.Stop,
                    key,
                    $"Stop {key}, which is starting again.",
                    () => agent.StopAsync(key, order, CancellationToken.None),
                    CancellationToken.None
                );
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // The review of the demotion tries again, and the rejoin reports a failure.
        }
    }

    private static IStandbyRebuilder? FindAgent(EngineRegistry engines, InstanceKey key) =>
        engines.For(key).SetBack is { } agent && agent.WhyNot(key) is null ? agent : null;

    private static SetBackOrder OrderOf(EpochTicket ticket) => new(ticket.Uid, ticket.Epoch, $"failover {ticket.Uid}");
}
