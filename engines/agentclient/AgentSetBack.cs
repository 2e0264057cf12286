using System.Globalization;
using Grpc.Core;
using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agents;

/// <summary>Sets a former primary back by the agent on its host: what is the same whatever the engine is.</summary>
/// <param name="engine">The engine whose agents are spoken to.</param>
/// <param name="client">Speaks to agents.</param>
/// <param name="directory">Knows where they are.</param>
public abstract class AgentSetBack(Engine engine, AgentClient client, IAgentDirectory directory) : IStandbyRebuilder
{
    private const int MostBuilds = 1000;

    // These are pg_ctl's words. Agents run it in the C locale.
    private const string StartFailure = "could not start server";

    private static readonly TimeSpan LookTime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(60);

    /// <summary>Speaks to agents.</summary>
    protected AgentClient Client => client;

    /// <inheritdoc/>
    public virtual Task HoldAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <inheritdoc/>
    public virtual Task ReleaseAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <inheritdoc/>
    public virtual string? WhyNot(InstanceKey key) =>
        directory.Find(key) switch
        {
            null => $"{key} cannot rejoin as a standby: no agent is registered for it. Start ham4db-agent on its host.",
            { IsLive: false } agent =>
                $"{key} cannot rejoin as a standby: its agent at {agent} sends no heartbeats. Check ham4db-agent on its host.",
            _ => null,
        };

    /// <inheritdoc/>
    public async Task<SetBackState> LookAsync(
        InstanceSnapshot old,
        SetBackOrder order,
        CancellationToken cancellationToken
    )
    {
        var agent = AgentOf(old.Key);
        var instance = await DescribeAsync(old.Key, cancellationToken);
        if (
            instance.Engine != engine
            || instance.Port != old.Key.Port
            || (
                old.ServerId.Length > 0
                && instance.SystemIdentifier.Length > 0
                && instance.SystemIdentifier != old.ServerId
            )
        )
        {
            throw new InstanceOperationException(
                $"The agent at {agent} does not manage {old.Key}: its instance has port {instance.Port} and system identifier {instance.SystemIdentifier}, but {old.Key} has {old.ServerId}. Nothing was changed."
            );
        }
        var (_, status, failures) = await FindBuildAsync(agent, order, cancellationToken);
        var isUnderWay =
            instance.HalfBuilt || status is OperationStatus.OperationRunning or OperationStatus.OperationInterrupted;
        var isStopped = instance.Fenced && (!instance.Process.Alive || instance.WalEnd is not null);
        return new SetBackState(isStopped, isUnderWay, IsStandby(instance), failures.Count)
        {
            RejoinsWhileDown = engine == Engine.Opengauss || instance.CanDemote,
            FailedToStart =
                engine == Engine.Postgresql
                && failures is [.., var last]
                && last.Contains(StartFailure, StringComparison.Ordinal)
                && !instance.Process.Alive,
        };
    }

    /// <inheritdoc/>
    // The fence is idempotent, so each attempt gets its own ID. An operator may have lifted the fence in between.
    public Task StopAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken) =>
        ActAsync(
            key,
            order,
            new ActRequest { Action = Action.Fence, Role = Role.Standby },
            StopTime,
            cancellationToken
        );

    /// <inheritdoc/>
    public Task StartAsync(InstanceKey key, SetBackOrder order, TimeSpan limit, CancellationToken cancellationToken) =>
        ActAsync(key, order, new() { Action = Action.Start, Role = Role.Standby }, limit, cancellationToken);

    /// <inheritdoc/>
    public abstract Task<OwnTransactions> ReadOwnAsync(
        InstanceSnapshot old,
        InstanceSnapshot successor,
        SetBackOrder order,
        CancellationToken cancellationToken
    );

    /// <inheritdoc/>
    public virtual async Task<IReadOnlyList<string>> FollowAsync(
        InstanceKey key,
        InstanceKey source,
        SetBackOrder order,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var agent = AgentOf(key);
        var request = BuildFrom(source);
        request.Rebuild = new() { Member = order.Server.ToIdentity() };
        // By what differs since the logs part would leave out what differs before.
        if (order.StartedBehind || order.NeedsFullCopy)
        {
            request.BuildMode = BuildMode.BuildFull;
        }
        (request.OperationId, _, _) = await FindBuildAsync(agent, order, cancellationToken);
        (request.Epoch, request.Reason) = ((ulong)order.Epoch, order.Reason);
        var operation = await TryBuildAsync(agent, request, limit, cancellationToken);

        // The build may have been begun in the other mode, for a state that it has changed since.
        var other = request.Clone();
        other.BuildMode = request.BuildMode == BuildMode.BuildFull ? BuildMode.BuildAuto : BuildMode.BuildFull;
        operation ??= await TryBuildAsync(agent, other, limit, cancellationToken);
        if (operation is null)
        {
            // It was begun from a primary that has been replaced since.
            var later = order with { Uid = string.Create(CultureInfo.InvariantCulture, $"{order.Uid}-{order.Epoch}") };
            (request.OperationId, _, _) = await FindBuildAsync(agent, later, cancellationToken);
            operation = await client.ActAsync(agent, request, limit, progress: null, cancellationToken);
        }

        return [.. operation.Warnings.Select(AgentFailures.Clean)];
    }

    /// <inheritdoc/>
    public virtual Task CompleteAsync(InstanceKey key, InstanceKey source, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    /// <summary>Whether an agent has registered for an instance, even if it is silent now.</summary>
    public bool HasAgent(InstanceKey key) => directory.Find(key) is not null;

    /// <summary>The build that makes an instance follow a source.</summary>
    protected virtual ActRequest BuildFrom(InstanceKey source) =>
        new()
        {
            Action = Action.Build,
            Role = Role.Standby,
            BuildMode = BuildMode.BuildAuto,
        };

    /// <summary>Whether an instance is a standby already, or will be one when it is started.</summary>
    protected virtual bool IsStandby(Instance instance) => instance is { Role: Role.Standby, Fenced: false };

    /// <summary>What the agent says of an instance.</summary>
    protected Task<Instance> DescribeAsync(InstanceKey key, CancellationToken cancellationToken) =>
        client.DescribeAsync(AgentOf(key), members: false, LookTime, cancellationToken);

    /// <summary>Does something that may be done again.</summary>
    protected Task ActAsync(
        InstanceKey key,
        SetBackOrder order,
        ActRequest request,
        TimeSpan limit,
        CancellationToken cancellationToken
    ) => client.ActAsync(AgentOf(key), request.For(order, client), limit, progress: null, cancellationToken);

    /// <summary>The agent beside an instance.</summary>
    /// <exception cref="InstanceUnreachableException">None is known.</exception>
    protected AgentAddress AgentOf(InstanceKey key) => directory.Require(key);

    // What has failed is told again for ever, so that another attempt has another id. One that runs or was interrupted is gone on with.
    private async Task<(string Id, OperationStatus Status, List<string> Failures)> FindBuildAsync(
        AgentAddress agent,
        SetBackOrder order,
        CancellationToken cancellationToken
    )
    {
        List<string> failures = [];
        for (var n = 1; n <= MostBuilds; n++)
        {
            var id = string.Create(CultureInfo.InvariantCulture, $"{order.Uid}-build-{n}");
            var build = await client.FindAsync(agent, id, LookTime, cancellationToken);
            var status = build?.Status ?? OperationStatus.OperationUnspecified;
            if (status is OperationStatus.OperationFailed)
            {
                failures.Add(build!.Message);
            }
            else if (status is not OperationStatus.OperationSucceeded)
            {
                return (id, status, failures);
            }
        }

        throw new InstanceOperationException(
            $"The agent at {agent} has reached the limit of {MostBuilds} builds for {order.Uid}. Rebuild the instance manually."
        );
    }

    /// <returns>Null if the agent knows the ID as that of another request.</returns>
    private async Task<Operation?> TryBuildAsync(
        AgentAddress agent,
        ActRequest request,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.ActAsync(agent, request, limit, progress: null, cancellationToken);
        }
        catch (InstanceOperationException exception)
            when (exception.InnerException is RpcException { StatusCode: StatusCode.AlreadyExists })
        {
            return null;
        }
    }
}
