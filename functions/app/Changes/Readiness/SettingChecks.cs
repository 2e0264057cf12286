using Ham4Db.Core.Health;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;

namespace Ham4Db.Functions.Changes;

/// <summary>Compares the members' settings. It runs only on request, because probes do not read these settings.</summary>
public sealed class SettingChecks(EngineRegistry engines, AccessRuleChecks accessRules)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The settings that a failover would change, and the servers with a pending restart.</summary>
    public async Task<IReadOnlyList<CheckLine>> CheckAsync(
        ClusterTopology topology,
        IReadOnlyList<ServerSetup> setups,
        CancellationToken cancellationToken
    )
    {
        var members = topology
            .Members.Values.Where(member => member is { IsLastCheckValid: true, Snapshot.IsBinlogServer: false })
            .ToList();
        var answers = await Task.WhenAll(members.Select(member => ReadAsync(member.Key, cancellationToken)));
        var primary = topology.Primary;
        var present = answers.ElementAtOrDefault(members.FindIndex(member => member.Key == primary?.Key));

        List<CheckLine> lines = [.. await accessRules.CheckAsync(topology, cancellationToken)];
        foreach (var (member, settings) in members.Zip(answers))
        {
            if (present is not null && settings is not null && member.PromotionRule != PromotionRule.MustNot)
            {
                lines.AddRange(SettingDifferences.Compare(primary!.Key, present, member.Key, settings));
            }

            var agent = setups.FirstOrDefault(setup => setup.Key == member.Key)?.Agent;
            if (member.IsUnderElections && agent is { KeepsDeadConnections: true })
            {
                lines.Add(DeadConnections(member.Key));
            }

            var inFiles = agent?.PendingRestart ?? "";
            string[] pending =
            [
                .. settings?.PendingRestart ?? [],
                .. inFiles.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            ];
            if (SettingDifferences.OfPendingRestart(topology.ClusterId, member.Key, pending) is { } line)
            {
                lines.Add(line);
            }
        }
        return lines;
    }

    private static CheckLine DeadConnections(InstanceKey key) =>
        new(
            CheckTopic.Settings,
            CheckStatus.Warn,
            $"As the primary, {key} can hang for 15 minutes after all its replicas have lost power.",
            "Set net.ipv4.tcp_retries2 = 6 on its host.",
            key
        );

    private async Task<ServerSettings?> ReadAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        try
        {
            return engines.For(key).Access is { } access
                ? await access.ReadSettingsAsync(key, SettingDifferences.Names, Timeout, cancellationToken)
                : null;
        }
        catch (InstanceUnreachableException)
        {
            // The check of the privileges reports a server that accepts no connection.
            return null;
        }
    }
}
