using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agents;

/// <summary>Starts, stops and builds instances by the agents on their hosts.</summary>
/// <param name="engine">The engine whose agents are spoken to.</param>
/// <param name="client">Speaks to agents.</param>
/// <param name="directory">Knows where they are.</param>
public sealed class AgentControl(Engine engine, AgentClient client, IAgentDirectory directory) : IInstanceControl
{
    private static readonly TimeSpan LookTime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan InspectionTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ActionTime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan BuildTime = TimeSpan.FromHours(24);

    /// <inheritdoc/>
    public async Task RunAsync(
        InstanceKey key,
        InstanceCommand command,
        ControlOrder order,
        CancellationToken cancellationToken
    )
    {
        var agent = directory.Find(key)
            ?? throw new InstanceOperationException(
                $"No agent is registered for {key}. Start ham4db-agent on its host."
            );
        var instance = await client.DescribeAsync(agent, members: false, LookTime, cancellationToken);
        if (instance.Engine != engine || instance.Port != key.Port)
        {
            throw new InstanceOperationException(
                $"The agent at {agent} does not manage {key}: it manages {instance.Engine} on port {instance.Port}. Nothing was changed."
            );
        }
        if (instance.Manager is ClusterManager.ManagerActive or ClusterManager.ManagerUnreachable)
        {
            throw new InstanceOperationException(
                $"openGauss's cluster manager (CM) controls the cluster of {key}: Ham4Db only monitors it. Use cm_ctl."
            );
        }
        var request = RequestFor(command, order);
        request.OperationId = $"{order.Uid}-{command}";
        (request.Epoch, request.Reason) = ((ulong)order.Epoch, $"operation {order.Uid}");
        if (command == InstanceCommand.Build)
        {
            request.Rebuild = new() { Member = order.Server.ToIdentity() };
        }
        await client.ActAsync(
            agent,
            request,
            command == InstanceCommand.Build ? BuildTime : ActionTime,
            progress: null,
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<DiskUsage>> ReadDisksAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (directory.Find(key) is not { } agent)
        {
            return [];
        }
        // A server whose disk is full may not answer.
        var instance = await client.DescribeAsync(
            agent,
            patience: TimeSpan.FromSeconds(1),
            LookTime,
            cancellationToken
        );
        return
        [
            .. instance.Disks.Select(disk => new DiskUsage(
                AgentFailures.Clean(disk.Path),
                disk.TotalBytes,
                disk.FreeBytes
            )
            {
                LeastFreeBytes = disk.HasLeastFreeBytes ? disk.LeastFreeBytes : disk.FreeBytes,
            }),
        ];
    }

    /// <inheritdoc/>
    public async Task<AgentFindings?> InspectSetupAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (directory.Find(key) is not { } agent)
        {
            return null;
        }

        var instance = await client.InspectSetupAsync(agent, InspectionTime, cancellationToken);
        var started = (instance.CollectedAtUnixMs / 1000) - instance.UptimeSeconds;
        return new()
        {
            IsLoggedIn = instance.Answers,
            Account = AgentFailures.Clean(instance.Setup?.Account ?? ""),
            ServerNumber = instance.ServerId,
            SystemIdentifier = AgentFailures.Clean(instance.SystemIdentifier),
            StartedAt = instance.HasUptimeSeconds ? DateTimeOffset.FromUnixTimeSeconds(started) : null,
            ServesDataFolder = instance.Setup?.ServesDataFolder,
            StartsReadOnly = instance.Setup is { HasStartsReadOnly: true } setup ? setup.StartsReadOnly : null,
            StartsAcknowledging = instance.Setup is { StartsAcknowledging: true },
            KeepsDeadConnections = instance.Setup is { KeepsDeadConnections: true },
            CanDemote = instance.CanDemote,
            Accounts = instance is { Engine: Engine.Opengauss, Setup.PrivilegedAccounts: var privileged }
                ? new([.. privileged.Select(name => AgentFailures.Clean(name))])
                : null,
            PendingRestart = AgentFailures.Clean(string.Join(' ', instance.Setup?.PendingRestart ?? [])),
        };
    }

    /// <inheritdoc/>
    public long EpochOf(InstanceKey key) => directory.Find(key) is { } agent ? client.EpochOf(agent) : 0;

    /// <inheritdoc/>
    public Task StrikeAsync(DrillOrder order, CancellationToken cancellationToken)
    {
        var key = order.Server.Key;
        var agent = directory.Find(key)
            ?? throw new InstanceOperationException(
                $"No agent is registered for {key}. Start ham4db-agent on its host."
            );
        var request = new DrillRequest
        {
            DrillId = order.Uid,
            Epoch = (ulong)order.Epoch,
            Member = order.Server.ToIdentity(),
            Isolate = order.Fault == DrillFault.Isolate,
            DurationMs = (uint)order.Duration.TotalMilliseconds,
        };
        return client.DrillAsync(agent, request, LookTime, cancellationToken);
    }

    private ActRequest RequestFor(InstanceCommand command, ControlOrder order)
    {
        var role = order.Role switch
        {
            StartRole.Cascade => Role.CascadeStandby,
            StartRole.Standby => Role.Standby,
            // A PostgreSQL is started as what it is.
            _ => engine == Engine.Opengauss ? Role.Primary : Role.Unknown,
        };
        return command switch
        {
            InstanceCommand.Start => new() { Action = Action.Start, Role = role },
            InstanceCommand.Stop => new() { Action = Action.Stop, StopMode = StopMode.StopFast },
            // openGauss takes a start without a role for one of an instance of its own.
            InstanceCommand.Restart => engine == Engine.Opengauss
                ? new() { Action = Action.SetRole, Role = role }
                : new() { Action = Action.Restart },
            InstanceCommand.SwitchOver => new() { Action = Action.Switchover },
            // What a standby lacks or has too much of, pg_rewind does not see: both are on one timeline.
            _ when engine == Engine.Postgresql => new()
            {
                Action = Action.Build,
                Role = role,
                BuildMode = BuildMode.BuildFull,
                SourceHost = order.Source!.Value.Host,
                SourcePort = order.Source.Value.Port,
            },
            _ => new()
            {
                Action = Action.Build,
                Role = role,
                BuildMode = BuildMode.BuildAuto,
            },
        };
    }
}
