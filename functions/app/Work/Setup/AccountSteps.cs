using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Work;

/// <summary>The steps that introduce and retire Ham4Db's accounts. Working accounts exist at every moment.</summary>
internal sealed class AccountSteps(
    Enrollment enrollment,
    SetupAgents agents,
    ManagedMembers members,
    OwnedDatabases databases,
    EngineRegistry engines,
    TimeProvider time
)
{
    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(5);

    private SharedSecret Secret => enrollment.Keys.Secrets;

    public async Task AddAsync(SetupAttempt attempt)
    {
        // The passwords are stored first, so that no server ever has one that the managers have lost.
        await attempt.SaveAsync(now =>
            now with
            {
                SpareAccounts = now.SpareAccounts
                    ?? ClusterAccounts.After(ClusterAccounts.Decrypt(now.Accounts, Secret)).Encrypt(Secret),
            }
        );
        var primary =
            attempt.Step.Host.Length > 0
                ? attempt.Host
                : await members.FindPrimaryAsync(attempt.Cluster, attempt.Cancellation);
        await agents.ChangeAsync(
            primary,
            SetupAgents.WithAccounts(SetupStep.SetupAddAccounts, attempt.Cluster, SpareOf(attempt)!),
            attempt.Cancellation
        );
    }

    /// <remarks>The replication account is created last, so a server that has it has them all.</remarks>
    public async Task AwaitAsync(SetupAttempt attempt)
    {
        foreach (var host in await FindMembersAsync(attempt))
        {
            try
            {
                await engines
                    .For(host.Key)
                    .Access!.LogInAsReplicaAsync(
                        host.Key,
                        SpareOf(attempt)!.Replica,
                        LoginTimeout,
                        attempt.Cancellation
                    );
            }
            catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
            {
                throw SetupAttempt.NotYet(
                    $"{host.Name} does not accept the new accounts yet. Check that it replicates from the primary, and listens on its address. If it is gone for good, run 'ham4db hosts remove {host.Name}'."
                );
            }
        }
    }

    public async Task UpdateAgentAsync(JoinedHost host, CancellationToken cancellationToken)
    {
        SetupAnswer answer;
        try
        {
            answer = await agents.AskAsync(host, new() { Step = SetupStep.SetupUpdateAgent }, cancellationToken);
        }
        catch (InstanceUnreachableException exception) when (exception.Failure.Kind == ProbeFailureKind.Refused)
        {
            // The agent restarts to read its new accounts, so a closed port is no fault yet.
            throw SetupAttempt.NotYet($"Waiting for ham4db-agent to start on {host.Name}.");
        }

        if (answer.Problems is [var problem, ..])
        {
            throw SetupAttempt.NotYet(SetupAgents.Describe(host, problem));
        }

        if (!answer.IsCurrent || !await agents.IsHeardAsync(host, cancellationToken))
        {
            throw SetupAttempt.NotYet($"The agent of {host.Name} is restarting.");
        }
    }

    public async Task DropAsync(SetupAttempt attempt)
    {
        var other = attempt.Cluster.Run.DropsOtherAccounts
            ? ClusterAccounts.After(ClusterAccounts.Decrypt(attempt.Cluster.Accounts, Secret))
            : null;
        if ((other ?? SpareOf(attempt)) is not { } retired)
        {
            return;
        }

        foreach (var host in await FindMembersAsync(attempt))
        {
            await UpdateAgentAsync(host, attempt.Cancellation);
        }

        var topology = await members.ProbeAsync(attempt.Cluster.Hosts, attempt.Cancellation);
        var behind = topology!.Members.Values.FirstOrDefault(member =>
            !member.IsLastCheckValid || member.Snapshot.Replication?.User == retired.Replica.User
        );
        if (behind is not null)
        {
            throw SetupAttempt.NotYet(
                $"{behind.Key} has not changed to the new replication account yet. That waits while it is downtimed or stopped, and while recoveries are disabled."
            );
        }

        await Task.Delay(Enrollment.Spread, time, attempt.Cancellation);
        var primary = await members.FindPrimaryAsync(attempt.Cluster, attempt.Cancellation);
        await attempt.SaveAsync(now => now);
        await agents.ChangeAsync(
            primary,
            SetupAgents.WithAccounts(SetupStep.SetupDropAccounts, attempt.Cluster, retired),
            attempt.Cancellation
        );
        if (other is not null)
        {
            await databases.ReclaimStoreAsync(attempt.Cluster, attempt.Cancellation);
        }

        await attempt.SaveAsync(now => now with { SpareAccounts = null });
    }

    private ClusterAccounts? SpareOf(SetupAttempt attempt) =>
        ClusterAccounts.Decrypt(attempt.Cluster.SpareAccounts, Secret);

    // A host whose addition has failed is listed, but has no data yet.
    private async Task<IEnumerable<JoinedHost>> FindMembersAsync(SetupAttempt attempt)
    {
        var topology =
            attempt.Cluster.Run.Action == SetupAction.Protect
                ? null
                : await members.ProbeAsync(attempt.Cluster.Hosts, attempt.Cancellation);
        return attempt.Hosts.Where(host => topology?.Members.ContainsKey(host.Key) != false);
    }
}
