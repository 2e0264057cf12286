using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// The one way in which a server that answers is kept from accepting writes: read-only first, so that no client that reconnects can write; then every client, each on
/// its own; then a second look. Who could not be ended, and may go on writing, is named.
/// </summary>
public sealed class WriteFence(EngineRegistry engines, FleetStore store, RecoveryTimeline timeline, TimeProvider time)
{
    /// <summary>The step that names those who may go on writing.</summary>
    public const string ClientsLeft = "clients-left";

    // Locks and open statements of clients can hold up the switch to read-only. Without them it takes a moment.
    private static readonly TimeSpan HoldUp = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Closes an instance as a step of a recovery.</summary>
    /// <exception cref="InstanceOperationException">It is not read-only.</exception>
    public async Task CloseAsync(
        EpochTicket ticket,
        EpochSession instance,
        string step,
        string message,
        CancellationToken cancellationToken
    )
    {
        IReadOnlyList<string> left = [];
        await instance.ChangeAsync(
            step,
            message,
            async session => left = await CloseAsync(session, cancellationToken),
            cancellationToken
        );
        await RecordLeftAsync(ticket, instance.Key, left);
    }

    /// <summary>Records what can still write on a fenced instance, if anything.</summary>
    public async Task RecordLeftAsync(EpochTicket ticket, InstanceKey key, IReadOnlyList<string> left)
    {
        if (left.Count > 0)
        {
            await timeline.RecordAsync(
                ticket,
                ClientsLeft,
                key,
                $"Kill the client connections on {key} that can write although it is read-only.",
                Describe(key, left)
            );
        }
    }

    /// <summary>
    /// As <see cref="CloseAsync(EpochTicket, EpochSession, string, string, CancellationToken)"/>, for a server that a person has given up. Where its commits wait, as with a full disk,
    /// the switch to read-only waits behind them: it is left with the server, which takes it before any new commit when it goes on.
    /// </summary>
    /// <returns>Whether the server confirmed that it is read-only.</returns>
    /// <exception cref="InstanceOperationException">It refuses, and takes writes.</exception>
    public async Task<bool> CloseGivenUpAsync(
        EpochTicket ticket,
        EpochSession instance,
        string message,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await CloseAsync(ticket, instance, RecoveryTimeline.Fence, message, cancellationToken);
            return true;
        }
        catch (InstanceUnreachableException)
        {
            // The session may have been ended by who is in charge now.
            await instance.EnsureInChargeAsync(cancellationToken);
            return await engines.For(instance.Key).TryFenceAsync(instance.Key, ConnectTimeout, cancellationToken);
        }
    }

    /// <summary>Closes the instance of a session.</summary>
    /// <returns>Who may go on writing.</returns>
    /// <exception cref="InstanceOperationException">It is not read-only.</exception>
    public async Task<IReadOnlyList<string>> CloseAsync(IInstanceSession session, CancellationToken cancellationToken)
    {
        var switching = WriteAccess.RevokeAsync(session, cancellationToken);
        if (await Task.WhenAny(switching, Task.Delay(HoldUp, time, cancellationToken)) != switching)
        {
            await EndHoldersAsync(session.Key, cancellationToken);
        }
        await switching;
        var commits = await BlockCommitsAsync(session, cancellationToken);
        await session.KillClientConnectionsAsync(cancellationToken);
        var events = await SwitchEventsAsync(session, enabled: false, cancellationToken);
        var left = (await session.KillClientConnectionsAsync(cancellationToken)).Left;
        return [.. left.Append(events).Append(commits).OfType<string>()];
    }

    /// <summary>Withdraws fence requests that are still on their way, because the demotion that sent them has ended.</summary>
    public async Task WithdrawAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            await engines.For(key).WithdrawFenceAsync(key, cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceOperationException or InstanceUnreachableException)
        {
            // The engine withdraws them again before it makes the instance writable, and then reports a failure.
        }
    }

    /// <summary>Lets the scheduled events of a primary run again. That they do not is told, and never a reason to go without a primary.</summary>
    public Task ResumeEventsAsync(EpochTicket ticket, EpochSession primary, CancellationToken cancellationToken) =>
        primary.FollowUpAsync(session => ResumeEventsAsync(ticket, session, cancellationToken), cancellationToken);

    private async Task ResumeEventsAsync(
        EpochTicket ticket,
        IInstanceSession primary,
        CancellationToken cancellationToken
    )
    {
        var problem = await SwitchEventsAsync(primary, enabled: true, cancellationToken);
        if (problem is not null)
        {
            // This process may never have probed the old primary.
            var stored = await ReadEventsAsync(ticket.ClusterId, cancellationToken);
            if (stored.Count > 0)
            {
                primary.RecallEvents(stored);
                problem = await SwitchEventsAsync(primary, enabled: true, cancellationToken);
            }
        }

        if (problem is not null)
        {
            await timeline.RecordAsync(
                ticket,
                StepAction.StartEvents,
                primary.Key,
                $"Let scheduled events run on {primary.Key}.",
                $"The events do not run: {problem}."
            );
        }
    }

    /// <summary>Lets scheduled events write, or keeps them from it.</summary>
    /// <returns>The failure, as an item of a list of what can still write; null after success.</returns>
    public static async Task<string?> SwitchEventsAsync(
        IInstanceSession session,
        bool enabled,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await session.SetEventsAsync(enabled, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is InstanceOperationException or InstanceUnreachableException)
        {
            return $"scheduled events ({exception.Message.TrimEnd('.')})";
        }
    }

    /// <summary>Those who may go on writing, as a sentence.</summary>
    public static string Describe(InstanceKey key, IReadOnlyList<string> left) =>
        $"{key} is read-only, but these can still write there: {string.Join("; ", left)}.";

    private static async Task<string?> BlockCommitsAsync(IInstanceSession session, CancellationToken cancellationToken)
    {
        try
        {
            await session.BlockCommitsAsync(cancellationToken);
            return null;
        }
        catch (InstanceOperationException exception)
        {
            return $"clients that send BEGIN READ WRITE ({exception.Message.TrimEnd('.')})";
        }
    }

    // The session itself waits for them.
    private async Task EndHoldersAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            await using var second = await engines.For(key).OpenUncheckedAsync(key, ConnectTimeout, cancellationToken);
            await second.KillClientConnectionsAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceOperationException or InstanceUnreachableException)
        {
            // What the switch itself says counts.
        }
    }

    /// <summary>The stored states of the scheduled events, newest first.</summary>
    internal async Task<IReadOnlyList<KnownEvent>> ReadEventsAsync(
        string clusterId,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var members = await store.Members.ListAsync(clusterId, cancellationToken);
            return KnownEvent.Collect(members.Select(member => member.Snapshot));
        }
        catch (StoreUnavailableException)
        {
            // The events stay disabled, and the recovery reports that.
            return [];
        }
    }
}
