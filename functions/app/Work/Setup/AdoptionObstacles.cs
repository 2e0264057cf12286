using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Health;

namespace Ham4Db.Functions.Work;

/// <summary>Finds what only an operator can change before an existing cluster is protected. Pure.</summary>
/// <param name="answers">What each host has reported.</param>
/// <param name="primary">The host of the primary.</param>
internal sealed class AdoptionObstacles(IReadOnlyDictionary<string, SetupAnswer> answers, string primary)
{
    private IEnumerable<string> Replicas => answers.Keys.Where(host => host != primary);

    /// <param name="administrators">The accounts that may override read-only mode.</param>
    /// <param name="knownSources">The names of sources that lead to joined hosts.</param>
    public IEnumerable<string> Find(IEnumerable<string> administrators, IEnumerable<string> knownSources) =>
        answers
            .SelectMany(
                answer => answer.Value.Obstacles,
                (answer, obstacle) => $"{answer.Key}: {AgentFailures.Clean(obstacle)}"
            )
            .Concat(FindForeignSources([.. knownSources]))
            .Concat(FindSharedNumbers())
            .Concat(FindShortList())
            .Concat(FindPrivileged(administrators))
            .Concat(FindOldAgents());

    /// <summary>A replica with transactions of its own is never promoted, so no rolling restart could begin.</summary>
    public IEnumerable<string> FindDiverged()
    {
        foreach (var host in Replicas)
        {
            var isMariaDb = answers[host].ServerUuid.Length == 0;
            var own = isMariaDb ? FindOwnOfMariaDb(answers[host]) : FindOwnOfMySql(answers[host]);
            var remedy = isMariaDb
                ? "run RESET MASTER there"
                : "commit an empty transaction with each of these GTIDs on the primary";
            if (own.Length > 0)
            {
                yield return $"{host} has transactions that {primary} lacks: {AgentFailures.Clean(own)}. If they do not matter, {remedy}. Otherwise copy its data again.";
            }
        }
    }

    /// <summary>What applications would notice after a failover. Protection does not depend on it.</summary>
    public IEnumerable<string> FindDifferences()
    {
        var present = answers[primary].Shared ?? new();
        foreach (var host in Replicas)
        {
            var future = answers[host].Shared ?? new();
            var names = present
                .Inherited.Where(setting =>
                    future.Inherited.GetValueOrDefault(setting.Key, setting.Value) != setting.Value
                )
                .Select(setting => setting.Key)
                .Order(StringComparer.Ordinal)
                .ToList();
            if (names.Count > 0)
            {
                yield return $"{host} differs from {primary} in {AgentFailures.Clean(string.Join(", ", names))}. 'ham4db set' gives every server the same value.";
            }

            if (AccessRuleDifferences.FindMissing(present.AccessRules, future.AccessRules) is [var rule, ..])
            {
                yield return $"pg_hba.conf on {host} lacks '{rule}', so a switchover could lock applications out. Copy the primary's rules first.";
            }
        }
    }

    private static List<(string Origin, long Sequence)> ParseMariaDb(string state) =>
        [
            .. state
                .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Select(gtid => gtid.Split('-'))
                .Where(parts => parts is [_, _, var sequence] && long.TryParse(sequence, out _))
                .Select(parts =>
                    ($"{parts[0]}-{parts[1]}", long.Parse(parts[2], System.Globalization.CultureInfo.InvariantCulture))
                ),
        ];

    private string FindOwnOfMariaDb(SetupAnswer replica)
    {
        var shared = ParseMariaDb(answers[primary].LoggedGtids);
        var own = ParseMariaDb(replica.LoggedGtids)
            .Where(gtid => gtid.Origin.EndsWith($"-{replica.ServerNumber}", StringComparison.Ordinal))
            .Where(gtid => !shared.Exists(other => other.Origin == gtid.Origin && other.Sequence >= gtid.Sequence));
        return string.Join(',', own.Select(gtid => $"{gtid.Origin}-{gtid.Sequence}"));
    }

    // The replica was asked at another moment, so it may seem ahead in the primary's own transactions.
    private string FindOwnOfMySql(SetupAnswer replica) =>
        GtidSet.TryParse(GtidKind.Oracle, replica.LoggedGtids, out var held)
        && GtidSet.TryParse(GtidKind.Oracle, answers[primary].LoggedGtids, out var shared)
        && held.Subtract(shared) is OracleGtidSet extra
            ? extra.WithoutServers([answers[primary].ServerUuid]).ToString()!
            : "";

    // Passwords go only to the names of joined hosts.
    private IEnumerable<string> FindForeignSources(List<string> known) =>
        Replicas.SelectMany(
            host => answers[host].Sources.Except(known, StringComparer.OrdinalIgnoreCase).Take(1),
            (host, source) =>
                $"{host} replicates from {AgentFailures.Clean(source)}, which the manager does not resolve to one of these hosts. Change the replica's source to {primary}, or name that host too."
        );

    // Patroni's synchronous mode lists one standby. Ham4Db takes a list for the operator's choice, and does not widen it.
    private IEnumerable<string> FindShortList()
    {
        var answer = answers[primary];
        var areAllDirect = answer.ListedStandbys + answer.UnlistedStandbys >= Replicas.Count();
        if (answer is { CommitsWait: true, ListedStandbys: 1 } && answers.Count > 2 && areAllDirect)
        {
            yield return $"synchronous_standby_names on {primary} lists only one standby, so commits would wait whenever that one is down. List every standby there, as in 'ANY 1 (...)'.";
        }
    }

    private IEnumerable<string> FindSharedNumbers() =>
        answers
            .Where(answer => answer.Value.ServerNumber > 0)
            .GroupBy(answer => answer.Value.ServerNumber, answer => answer.Key)
            .Where(hosts => hosts.Count() > 1)
            .Select(hosts => $"{string.Join(" and ", hosts)} have the same server_id. Give each its own.");

    private IEnumerable<string> FindPrivileged(IEnumerable<string> administrators)
    {
        var names = answers.Values.SelectMany(answer => answer.PrivilegedAccounts).Except(administrators).ToList();
        if (names.Count > 0)
        {
            var listed = AgentFailures.Clean(string.Join(", ", names.Select(name => $"'{name}'")));
            yield return $"Ham4Db revokes no privileges, and these accounts can override read-only mode: {listed}. Revoke their administrative privileges, or list those that no application uses in AdministratorAccounts.";
        }
    }

    private IEnumerable<string> FindOldAgents() =>
        answers.Values.Any(answer => answer is { Revision: > 0, ServerUuid.Length: > 0, GtidStage: not GtidStage.On })
            ? answers
                .Keys.Where(host => answers[host].Revision == 0)
                .Select(host => $"The agent of {host} is too old to enable GTIDs. Upgrade it.")
            : [];
}
