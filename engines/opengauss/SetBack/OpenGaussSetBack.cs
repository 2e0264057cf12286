using Grpc.Core;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Probing;
using Ham4Db.Engines.OpenGauss.Sessions;
using Microsoft.Extensions.Logging;
using AgentAction = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Engines.OpenGauss.SetBack;

/// <summary>
/// Sets a former primary back by the agent on its host. openGauss itself compares logs when a standby connects: one that follows with the data that it has
/// had nothing of its own. One that cannot is rebuilt (gs_ctl build) only if an operator or the configuration allows it, because its unreplicated transactions cannot be counted.
/// </summary>
internal sealed class OpenGaussSetBack(
    AgentClient client,
    IAgentDirectory directory,
    InstanceLook look,
    OpenGaussEngineOptions options,
    TimeProvider time,
    ILogger logger
) : AgentSetBack(Engine.Opengauss, client, directory)
{
    // One that cannot follow may seem to for a moment, each time that it tries.
    private static readonly TimeSpan FollowsFor = TimeSpan.FromSeconds(3);

    private readonly ConnectionPins _pins = new(look, client, options, logger);

    /// <inheritdoc/>
    public override string? WhyNot(InstanceKey key) =>
        look.Memory(key) switch
        {
            { Manager: { Length: > 0 } manager } =>
                $"{manager} controls the cluster of {key}: Ham4Db only monitors it. Use cm_ctl.",
            { AgentAnswers: false } => $"The agent for {key} does not respond.",
            _ => null,
        };

    /// <inheritdoc/>
    public override async Task<OwnTransactions> ReadOwnAsync(
        InstanceSnapshot old,
        InstanceSnapshot successor,
        SetBackOrder order,
        CancellationToken cancellationToken
    )
    {
        // It is fenced and down by now.
        await _pins.ReleaseAsync(old.Key, cancellationToken);
        if (await FollowsAsItIsAsync(old.Key, successor.Key, order, cancellationToken))
        {
            return new OwnTransactions(0, AreBeforeRestart: true, "the new primary has all of its WAL");
        }
        var instance = await DescribeAsync(old.Key, cancellationToken);
        var state = AgentStatus.DescribeState(instance);

        // A standby that has merely lost the new primary may have acknowledged its last commits.
        var mayFollow = order.CommitsWaited && !options.RebuildsOldPrimary && !AgentStatus.IsRefused(instance);
        if (mayFollow || FollowsAnother(old.Key, instance, successor.Key))
        {
            throw new InstanceOperationException($"{old.Key} does not replicate from {successor.Key}: {state}.");
        }

        await StopAsync(old.Key, order, cancellationToken);
        return new OwnTransactions(
            null,
            AreBeforeRestart: false,
            $"it cannot replicate with its present data ({state}), and its unreplicated transactions cannot be counted"
        )
        {
            AreExpendable = options.RebuildsOldPrimary,
        };
    }

    /// <inheritdoc/>
    public override async Task<IReadOnlyList<string>> FollowAsync(
        InstanceKey key,
        InstanceKey source,
        SetBackOrder order,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var instance = await DescribeAsync(key, cancellationToken);
        if (!instance.HalfBuilt && look.Follows(key, instance, source))
        {
            if (instance.Fenced)
            {
                await ActAsync(
                    key,
                    order,
                    new ActRequest { Action = AgentAction.Unfence },
                    options.ActionTimeout,
                    cancellationToken
                );
            }
            return [];
        }

        // It followed with the data that it has, and was not yet known to have nothing of its own: it is looked at again.
        if (!instance.HalfBuilt && order is { IsApproved: false, DiscardsOwn: false } && !options.RebuildsOldPrimary)
        {
            throw new InstanceOperationException(
                $"{key} no longer replicates from {source}: {AgentStatus.DescribeState(instance)}."
            );
        }
        if (order.DiscardsOwn)
        {
            Log.Rebuilding(logger, key, source);
        }
        var warnings = await base.FollowAsync(key, source, order, limit, cancellationToken);

        // If that primary fails before it streams, a failover has to compare this copy like any other standby.
        look.Memory(key).Source ??= source;
        if (
            !await look.UntilAsync(
                key,
                now => look.Follows(key, now, source),
                options.FollowTimeout,
                cancellationToken,
                now => FollowsAnother(key, now, source) || IsLockedOut(now)
            )
        )
        {
            throw new InstanceOperationException(
                $"{key} was rebuilt but does not replicate from {source}: {AgentStatus.Describe(await DescribeAsync(key, cancellationToken))}."
            );
        }

        await _pins.ReleaseAsync(key, cancellationToken);
        return warnings;
    }

    /// <inheritdoc/>
    public override Task CompleteAsync(InstanceKey key, InstanceKey source, CancellationToken cancellationToken) =>
        _pins.ReleaseAsync(key, cancellationToken);

    /// <inheritdoc/>
    /// <remarks>One that is fenced may run as a standby to see whether it follows; it is not one yet.</remarks>
    protected override bool IsStandby(Instance instance) => AgentStatus.IsStandby(instance) && !instance.Fenced;

    // A primary sends WAL only to a standby that it has accepted. Such a standby acknowledges commits, so a failover
    // must know it as one.
    private static bool HasAdvanced(Instance first, Instance now) =>
        first.Positions is { Received: > 0 } before
        && now.Positions?.Received > before.Received
        && now.Positions.Replayed > Math.Max(before.Received, before.Replayed);

    // Only a newer failover does that to a rejoining server, whose rejoin then has to begin again.
    private static bool IsLockedOut(Instance instance) => instance.ConnectionMode == ConnectionMode.ConnectionProhibit;

    // A standby takes whichever primary answers, so a newer failover can have given it another.
    private bool FollowsAnother(InstanceKey key, Instance instance, InstanceKey source) =>
        instance is { Receiver: not null, State: State.Normal } && !look.Follows(key, instance, source);

    // A start also fails on a full disk, so it shows no divergence. It is retried, unless a rebuild is allowed anyway.
    private async Task<bool> FollowsAsItIsAsync(
        InstanceKey key,
        InstanceKey source,
        SetBackOrder order,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await ActAsync(
                key,
                order,
                new ActRequest { Action = AgentAction.Start, Role = Role.Standby },
                options.ActionTimeout,
                cancellationToken
            );
        }
        catch (InstanceOperationException exception)
            when (options.RebuildsOldPrimary && exception.InnerException is not RpcException)
        {
            return false;
        }

        // A lock from its time as a standby remains if an operator promoted it, and would look like divergence.
        if (await DescribeAsync(key, cancellationToken) is { CanSetConnectionMode: true, Answers: true })
        {
            var release = new ActRequest
            {
                Action = AgentAction.SetConnectionMode,
                ConnectionMode = ConnectionMode.ConnectionPolling,
            };
            await ActAsync(key, order, release, options.ActionTimeout, cancellationToken);
        }

        (Instance First, long Since)? seen = null;
        return await look.UntilAsync(
            key,
            instance =>
            {
                if (!look.Follows(key, instance, source))
                {
                    seen = null;
                }
                else if (seen?.First.Receiver.Pid != instance.Receiver.Pid)
                {
                    seen = (instance, time.GetTimestamp());
                }
                return seen is var (first, since)
                    && (HasAdvanced(first, instance) || time.GetElapsedTime(since) >= FollowsFor);
            },
            options.RejoinTimeout,
            cancellationToken,
            instance =>
                AgentStatus.IsRefused(instance)
                || instance.Process is not { Alive: true }
                || IsLockedOut(instance)
                || FollowsAnother(key, instance, source)
        );
    }
}
