using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Engines.PostgreSql.SetBack;

/// <summary>Shuts a primary down for a switchover through its agent.</summary>
internal sealed class AgentShutdown(AgentClient client, IAgentDirectory directory) : ICleanShutdown
{
    private static readonly TimeSpan DatabasePatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan TrialTimeout = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan ActionTimeout = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    public async Task<bool> IsAvailableAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (directory.Find(key) is not { } agent)
        {
            return false;
        }

        try
        {
            var instance = await client.DescribeAsync(agent, DatabasePatience, AnswerTimeout, cancellationToken);
            return instance is { CanDemote: true, HalfBuilt: false } && instance.Port == key.Port;
        }
        catch (InstanceUnreachableException exception)
            when (agent.IsLive && exception.Failure.Kind == ProbeFailureKind.Timeout)
        {
            // A slow agent is not a missing one, and a switchover without it guarantees less.
            throw;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public async Task<StartCheck?> CheckStartAsync(
        InstanceKey key,
        InstanceKey source,
        CancellationToken cancellationToken
    )
    {
        var start = await client.CheckStartAsync(directory.Require(key), source, TrialTimeout, cancellationToken);
        return start is null
            ? null
            : new(FailureClassifier.Clean(start.Problem), start.StandbyLimits)
            {
                ReplicationLoginProblem = start.Logins is { } logins
                    ? FailureClassifier.Clean(logins.ReplicationProblem)
                    : null,
                ManagerLoginProblem = FailureClassifier.Clean(start.Logins?.ManagerProblem ?? ""),
            };
    }

    /// <inheritdoc/>
    public async Task PrepareAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken)
    {
        try
        {
            await ActAsync(key, order, new() { Action = Action.Checkpoint }, ActionTimeout, cancellationToken);
        }
        catch (InstanceOperationException exception) when (exception is { InnerException: null, MayStillHappen: false })
        {
            // The agent accepted the request and CHECKPOINT failed. Before version 15 only superusers may run it.
        }
    }

    /// <inheritdoc/>
    public async Task<string> ShutDownAsync(
        InstanceSnapshot old,
        SetBackOrder order,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var known = WalSet.Parse(old.ExecutedGtidSet);
        var request = new ActRequest { Action = Action.Demote, SystemIdentifier = old.ServerId };
        var operation = await ActAsync(old.Key, order, request, limit, cancellationToken);
        var end = operation.WalEnd;
        if (end is null || end.Timeline != known.Timeline || end.Position < known.End)
        {
            throw new InstanceOperationException(
                $"The shutdown checkpoint of {old.Key} does not continue its known WAL ({known})."
            );
        }

        return end.Position == known.End
            ? known.ToString()
            : WalSet
                .Parse($"{known},{end.Timeline}:{WalSet.Position(known.End)}-{WalSet.Position(end.Position)}")
                .ToString();
    }

    /// <inheritdoc/>
    public Task ResumeAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken) =>
        ActAsync(key, order, new() { Action = Action.Resume, Role = Role.Primary }, ActionTimeout, cancellationToken);

    private Task<Operation> ActAsync(
        InstanceKey key,
        SetBackOrder order,
        ActRequest request,
        TimeSpan limit,
        CancellationToken cancellationToken
    ) => client.ActAsync(directory.Require(key), request.For(order, client), limit, progress: null, cancellationToken);
}
