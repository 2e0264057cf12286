using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Probing;
using Microsoft.Extensions.Logging;
using AgentAction = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <summary>Changes one instance through the agent beside it.</summary>
internal sealed partial class OpenGaussSession(
    InstanceKey key,
    InstanceLook look,
    AgentClient client,
    OpenGaussEngineOptions options,
    TimeProvider time,
    ILogger logger
) : IInstanceSession
{
    private string _uid = "manual";
    private ulong? _epoch;

    /// <inheritdoc/>
    public InstanceKey Key => key;

    /// <inheritdoc/>
    public void ActFor(string uid, long epoch) => (_uid, _epoch) = (uid, (ulong)epoch);

    /// <inheritdoc/>
    public async Task<InstanceSnapshot> ProbeAsync(CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var instance = await DescribeAnsweringAsync(cancellationToken);
        return new SnapshotBuilder(options, key, instance, look.Memory(key)).Build(
            time.GetUtcNow(),
            time.GetElapsedTime(started)
        );
    }

    private async Task<Instance> DescribeAnsweringAsync(CancellationToken cancellationToken)
    {
        var instance = await DescribeAsync(cancellationToken);
        return look.WhyNot(key, instance) is { } failure ? throw new InstanceUnreachableException(failure) : instance;
    }

    private Task<Instance> DescribeLatelyAsync(CancellationToken cancellationToken) =>
        look.DescribeLatelyAsync(key, options.AnswerTimeout, cancellationToken);

    private Task<Instance> DescribeAsync(CancellationToken cancellationToken) =>
        look.DescribeAsync(key, options.AnswerTimeout, cancellationToken);

    private async Task ActAsync(ActRequest request, CancellationToken cancellationToken)
    {
        var instance = await DescribeLatelyAsync(cancellationToken);
        if (AgentStatus.ManagerOf(instance) is { Length: > 0 } manager)
        {
            throw new InstanceOperationException(
                $"{manager} controls the cluster of {key}: Ham4Db only monitors it. Use cm_ctl."
            );
        }
        request.OperationId = $"{_uid}:{request.Action}:{client.NewId()}";
        // Epochs of two stores say nothing of each other: under a lease the locks decide who may act.
        request.Epoch = _lease.Length > 0 ? Math.Max(_epoch ?? 0, instance.Epoch) : _epoch ?? instance.Epoch;
        request.LeaseId = _lease;
        request.Reason = $"for {_uid}";
        Log.Acting(logger, key, request.Action.ToString(), _uid);
        try
        {
            await client.ActAsync(look.AgentOf(key), request, options.ActionTimeout, null, cancellationToken);
        }
        finally
        {
            look.Memory(key).LastLook = null;
        }
    }

    private Task ActAsync(AgentAction action, CancellationToken cancellationToken) =>
        ActAsync(new ActRequest { Action = action }, cancellationToken);

    private Task<bool> UntilAsync(
        Func<Instance, bool> isReached,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => look.UntilAsync(key, isReached, timeout, cancellationToken);
}
