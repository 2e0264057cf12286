using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Compares pg_hba.conf on joined hosts. The manager's role may not read that file, so it asks the agents.</summary>
public sealed class AccessRuleChecks(AgentDirectory agents, AgentClient client, Ham4DbOptions options)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>A warning for each candidate that lacks a rule of the primary.</summary>
    public async Task<IEnumerable<CheckLine>> CheckAsync(ClusterTopology topology, CancellationToken cancellationToken)
    {
        if (topology.Primary is not { Key.Engine: DatabaseEngine.PostgreSql } primary)
        {
            return [];
        }

        var candidates = topology
            .Members.Values.Where(member => member.Key != primary.Key && member.PromotionRule != PromotionRule.MustNot)
            .Select(member => member.Key)
            .Order()
            .ToList();
        var rules = await Task.WhenAll(
            candidates.Prepend(primary.Key).Select(key => ReadAsync(key, cancellationToken))
        );
        var name = options.Stored.ClusterOf(primary.Key.Host)?.Name ?? topology.ClusterId;
        return candidates
            .Zip(rules.Skip(1))
            .Select(standby =>
                rules[0] is { } present && standby.Second is { } future
                    ? AccessRuleDifferences.Compare(name, present, standby.First, future)
                    : null
            )
            .OfType<CheckLine>();
    }

    private async Task<List<string>?> ReadAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (options.Stored.AccountsOf(key) is null || agents.Find(key) is not { IsLive: true } agent)
        {
            return null;
        }

        try
        {
            var answer = await client.SetUpAsync(
                agent,
                new() { Step = SetupStep.SetupSurvey },
                Timeout,
                cancellationToken
            );
            return answer.Shared is { } shared ? [.. shared.Chosen?.AccessRules ?? [], .. shared.AccessRules] : null;
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // The check of the agents reports one that cannot be called.
            return null;
        }
    }
}
