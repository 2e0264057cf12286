using System.Collections.Concurrent;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Has the agent of a joined host restore Ham4Db's accounts when its server refuses them, as after a full dump was
/// loaded. The operator never knew their passwords. It needs no shared store, whose account is lost with them.
/// </summary>
public sealed partial class AccountUpkeep(
    AgentDirectory agents,
    AgentClient client,
    EngineRegistry engines,
    Lockouts lockouts,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<AccountUpkeep> logger
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<InstanceKey, long> _triedAt = new();

    /// <summary>Whether Ham4Db knows a server's accounts. A change of the setup exchanges them itself.</summary>
    private bool Covers(InstanceKey key) =>
        options.Stored.AccountsOf(key) is not null
        && options.Stored.ClusterOf(key.Host) is { Run.State: not SetupState.Running };

    /// <summary>Whether something hints at a refused account.</summary>
    public bool IsDue(ClusterTopology topology, ClusterMember member, ServerSetup setup) =>
        Covers(member.Key)
        && (setup is not { Accounts: not null, Agent.IsLoggedIn: true } || HasRefusedReplica(topology, member))
        && (!_triedAt.TryGetValue(member.Key, out var at) || time.GetElapsedTime(at) > Interval)
        && !ObserveOnly.Applies(options, topology);

    /// <summary>Restores the accounts if a login proves that necessary. The agent refuses any but its current ones.</summary>
    public async Task RunAsync(ClusterMember member, ServerSetup setup, CancellationToken cancellationToken)
    {
        var key = member.Key;
        lockouts.Remove(key);
        var isAgentRefused = setup is { Accounts: not null, Agent.IsLoggedIn: false };
        if (
            options.Stored.AccountsOf(key) is not { } accounts
            || agents.Find(key) is not { } agent
            || !await IsRefusedAsync(key, accounts, isAgentRefused, cancellationToken)
        )
        {
            return;
        }

        _triedAt[key] = time.GetTimestamp();
        if (await RestoreAsync(agent, RequestFor(key, accounts), cancellationToken) is { } problem)
        {
            lockouts.Add(key, accounts);
            LogFailed(logger, key, AgentFailures.Clean(problem));
        }
        else if (await IsRefusedAsync(key, accounts, isAgentRefused: false, cancellationToken))
        {
            LogFailed(logger, key, "The login still fails. 'ham4db check' shows why.");
        }
        else
        {
            LogRestored(logger, key);
        }
    }

    private static bool HasRefusedReplica(ClusterTopology topology, ClusterMember member) =>
        topology.ReplicasOf(member.Key).Any(replica => replica.Snapshot.Replication is { IsFailingToConnect: true });

    [LoggerMessage(
        EventId = 3992,
        Level = LogLevel.Warning,
        Message = "{Instance} refused Ham4Db's accounts, so its agent has restored them."
    )]
    private static partial void LogRestored(ILogger logger, InstanceKey instance);

    [LoggerMessage(
        EventId = 3993,
        Level = LogLevel.Warning,
        Message = "{Instance} refuses Ham4Db's accounts, and they were not restored: {Reason}"
    )]
    private static partial void LogFailed(ILogger logger, InstanceKey instance, string reason);

    private async Task<bool> IsRefusedAsync(
        InstanceKey key,
        ClusterAccounts accounts,
        bool isAgentRefused,
        CancellationToken cancellationToken
    )
    {
        var access = engines.For(key).Access!;
        try
        {
            // A manager that has lost its privileges cannot read the accounts.
            var audit = await access.AuditAccountsAsync(key, Timeout, cancellationToken);
            await access.LogInAsReplicaAsync(key, accounts.Replica, Timeout, cancellationToken);
            return audit is null || isAgentRefused;
        }
        catch (InstanceUnreachableException exception)
        {
            return exception.Failure.Kind == ProbeFailureKind.AccessDenied;
        }
        catch (InstanceOperationException)
        {
            // The account exists, but lacks a privilege.
            return true;
        }
    }

    /// <returns>Why the accounts were not restored; null if they were.</returns>
    private async Task<string?> RestoreAsync(
        AgentAddress agent,
        SetupRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var answer = await client.SetUpAsync(agent, request, Timeout, cancellationToken);
            return answer.Revision == 0 ? "Its agent is too old for that." : answer.Problems.FirstOrDefault();
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return exception.Message;
        }
    }

    private SetupRequest RequestFor(InstanceKey key, ClusterAccounts accounts)
    {
        var cluster = options.Stored.ClusterOf(key.Host)!;
        return accounts.ToRequest(SetupStep.SetupRestoreAccounts, cluster.UsesTls).WithStoreOn(cluster, options);
    }
}
