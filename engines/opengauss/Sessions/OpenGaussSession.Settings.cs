using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.OpenGauss.Probing;
using AgentAction = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <content>Roles, writes and synchronous replication.</content>
internal sealed partial class OpenGaussSession
{
    private bool _isPlanned;

    /// <inheritdoc/>
    public void ExpectSwitchover() => _isPlanned = true;

    /// <inheritdoc/>
    /// <remarks>
    /// A standby that is to accept writes is promoted: by gs_ctl switchover where its primary is there to hand its role over, which loses nothing and leaves
    /// one primary; else by gs_ctl failover. A fenced former primary is let go and started as the primary that it was. Read-only is
    /// default_transaction_read_only: it can be taken back without a restart, and the switchover that follows it ends all sessions.
    /// </remarks>
    public async Task SetReadOnlyAsync(bool readOnly, CancellationToken cancellationToken)
    {
        var instance = await DescribeAsync(cancellationToken);
        if (readOnly)
        {
            if (instance.Process is { Alive: true } && look.WhyNot(key, instance) is { } silent)
            {
                throw new InstanceUnreachableException(silent);
            }
            if (
                AgentStatus.IsPrimary(instance)
                && instance is { Process.Alive: true, Fenced: false }
                && !(instance.HasReadOnly && instance.ReadOnly)
            )
            {
                await ActAsync(AgentAction.SetReadOnly, cancellationToken);
            }
            return;
        }

        if (look.WhyNot(key, instance) is { } failure)
        {
            throw new InstanceUnreachableException(failure);
        }
        if (instance.Fenced && instance.Process is not { Alive: true })
        {
            await ActAsync(AgentAction.Unfence, cancellationToken);
            await ActAsync(new ActRequest { Action = AgentAction.Start, Role = Role.Primary }, cancellationToken);
        }
        else if (AgentStatus.IsStandby(instance))
        {
            // A silent agent does not mean a dead primary, and a failover would leave that primary running.
            var handsOver = _isPlanned || await HandsOverAsync(cancellationToken);
            await ActAsync(handsOver ? AgentAction.Switchover : AgentAction.Failover, cancellationToken);
        }

        // It is the primary now, however long that took. Older agents leave it as read-only as its predecessor was.
        if (!AgentStatus.IsPrimary(instance))
        {
            await EndLeaseAsync();
        }
        instance = await DescribeAsync(cancellationToken);
        if (instance is { HasReadOnly: true, ReadOnly: true })
        {
            await ActAsync(AgentAction.SetWritable, cancellationToken);
        }
    }

    /// <inheritdoc/>
    /// <remarks>The agent ends no single connections.</remarks>
    public Task<EndedClients> KillClientConnectionsAsync(CancellationToken cancellationToken) =>
        Task.FromResult(EndedClients.None);

    /// <inheritdoc/>
    public Task<bool> KillQueryAsync(long connectionId, CancellationToken cancellationToken) =>
        throw Unsupported("killing a query");

    /// <inheritdoc/>
    /// <remarks>Whom commits wait for is carried over where it is set. Where it is not, or the instance itself is in the list, any standby counts.</remarks>
    public async Task SetSemiSyncSourceAsync(bool enabled, CancellationToken cancellationToken)
    {
        var instance = await DescribeAnsweringAsync(cancellationToken);
        var names = StandbyNames.Parse(instance.SynchronousStandbyNames);
        if (!enabled)
        {
            return;
        }
        if (
            names.Count == 0
            || (
                instance.NodeName.Length > 0
                && names.Names.Contains(instance.NodeName, StringComparer.OrdinalIgnoreCase)
            )
        )
        {
            await SetStandbysAsync($"{names.Method} {Math.Max(1, names.Count)} (*)", cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async Task SetSemiSyncWaitCountAsync(int count, CancellationToken cancellationToken)
    {
        var names = StandbyNames.Parse((await DescribeAnsweringAsync(cancellationToken)).SynchronousStandbyNames);
        if (names.Count == count)
        {
            return;
        }
        await SetStandbysAsync(
            (names with { Count = count, Names = names.Names.Count >= count ? names.Names : ["*"] }).ToString(),
            cancellationToken
        );
    }

    /// <inheritdoc/>
    /// <remarks>Nothing is switched on a standby: its source decides whom it waits for.</remarks>
    public Task SetSemiSyncReplicaAsync(bool enabled, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    /// <remarks>The nodes know each other by replconninfo: no account has to be found for a new standby.</remarks>
    public Task<ReplicationCredentials?> ReadReplicationCredentialsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<ReplicationCredentials?>(new ReplicationCredentials("", ""));

    /// <inheritdoc/>
    /// <remarks>A request to the agent cannot be withdrawn.</remarks>
    public Task StopWritesAsync(TimeSpan budget, CancellationToken cancellationToken) =>
        SetReadOnlyAsync(readOnly: true, CancellationToken.None);

    private Task SetStandbysAsync(string value, CancellationToken cancellationToken) =>
        ActAsync(new ActRequest { Action = AgentAction.SetSynchronousStandbys, Value = value }, cancellationToken);

    private async Task<bool> HandsOverAsync(CancellationToken cancellationToken)
    {
        // Before a role is handed over its holder was spoken to: whoever did not answer then is not waited for again.
        if (look.Memory(key).Source is not { } source || !look.Memory(source).AgentAnswers)
        {
            return false;
        }
        try
        {
            var primary = await look.DescribeAsync(source, options.AnswerTimeout, cancellationToken);
            return look.WhyNot(source, primary) is null && primary is { Fenced: false, Role: Role.Primary };
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return false;
        }
    }
}
