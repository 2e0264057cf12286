using Ham4Db.Core.Operations;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Gives a replica whose login is refused the cluster's replication account.</summary>
internal sealed class RenewCredentialsStep(
    TopologyReader reader,
    ReplicationCredentialSource credentials,
    Ham4DbOptions options
) : IOperationStep
{
    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(5);

    public string Action => StepAction.RenewCredentials;

    public async Task RunAsync(StepRun run, CancellationToken cancellationToken)
    {
        var key = run.Step.Target;
        if (key.Engine == DatabaseEngine.PostgreSql)
        {
            await RenewStandbyAsync(run, cancellationToken);
            return;
        }

        var topology = await reader.ReadAsync(run.Ticket.ClusterId, cancellationToken);
        var connected = topology.Members.Values.Where(m => m.Snapshot.Replication is not { IsConnected: false });
        var account = await credentials.FindAsync(
            new ClusterTopology(topology.ClusterId, connected),
            cancellationToken
        );
        if (account is null || topology.SourceOf(key) is not { } source)
        {
            throw new InstanceOperationException(
                $"No replication account is known for {key}. Set MySQLReplicationUser and MySQLReplicationPassword."
            );
        }

        // The replica's password cannot be read back, so it is replaced only by one that works.
        await run.Engines.For(key).Access!.LogInAsReplicaAsync(source.Key, account, LoginTimeout, cancellationToken);
        await run.ProbeTargetAsync(cancellationToken);
        await run.Session.StopReplicationAsync(cancellationToken);
        var status = (await run.ProbeTargetAsync(cancellationToken)).Replication!;
        var repoint = new RepointOptions(account) { Position = status.UsesGtid ? null : status.Executed };
        try
        {
            var change = new SourceChange(source.Key) { Options = repoint, StopsFirst = false };
            await Repointing.RunAsync(run.Session, change, cancellationToken);
        }
        finally
        {
            await run.Session.StartReplicationAsync(cancellationToken);
        }
    }

    // Every start of a standby's replication replaces a password that its source refuses.
    private async Task RenewStandbyAsync(StepRun run, CancellationToken cancellationToken)
    {
        var status = (await run.ProbeTargetAsync(cancellationToken)).Replication;
        if (options.Stored.AccountsOf(run.Step.Target) is { } accounts && status?.User == accounts.RetiredReplica)
        {
            // The password is in the agent's password file, because PostgreSQL logs primary_conninfo.
            var account = accounts.Replica with { Password = "" };
            var change = new SourceChange(status.Source) { Options = new(account), StopsFirst = false };
            await Repointing.RunAsync(run.Session, change, cancellationToken);
        }

        await run.Session.StartReplicationAsync(cancellationToken);
        var standby = await run.ProbeTargetAsync(cancellationToken);
        if (standby.Replication is { HasOtherPassword: true })
        {
            throw new InstanceOperationException(
                $"{standby.Key} keeps its password, because logins from the manager's host do not prove it outdated. Correct primary_conninfo or PostgreSQLReplicationPassword."
            );
        }
    }
}
