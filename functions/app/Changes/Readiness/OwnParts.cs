using Ham4Db.Core.Health;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>Finds what is wrong with Ham4Db's own parts: managers, agents, lease confirmations and certificates.</summary>
public sealed class OwnParts(
    AgentDirectory agents,
    MisdirectedAgents misdirected,
    ManagerHeartbeats managers,
    OwnCertificates certificates,
    Lockouts lockouts,
    OwnDelay delay,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private const string ShowAgents = "ham4db agents";
    private const string ShowManagers = "ham4db managers";

    private static readonly TimeSpan FirstHeartbeats = TimeSpan.FromMinutes(2);

    private readonly long _startedAt = time.GetTimestamp();

    /// <summary>The findings that concern a cluster. They are warnings, because a failover can work despite them.</summary>
    public IEnumerable<CheckLine> Check(ClusterTopology topology) =>
        CheckResumption(topology)
            .Concat(CheckManagers(topology))
            .Concat(
                topology.Members.Values.OrderBy(member => member.Key).SelectMany(member => CheckAgent(topology, member))
            );

    /// <summary>This manager's overload, for one of the clusters that it monitors.</summary>
    public IEnumerable<CheckLine> CheckLoad(string clusterId)
    {
        if (delay.IsReportedBy(clusterId))
        {
            yield return new(
                CheckTopic.Load,
                CheckStatus.Warn,
                $"The manager {managers.ProcessName} is short of processor time, so it notices a silent server later. Give it more, or add a manager.",
                ShowManagers
            );
        }
    }

    private static CheckLine AgentProblem(string description, InstanceKey key) =>
        new(CheckTopic.Agents, CheckStatus.Warn, description, ShowAgents, key);

    private static bool IsAfterCopies(SetupTask step) =>
        step.Kind is SetupTaskKind.DropAccounts or SetupTaskKind.Durability or SetupTaskKind.Verify;

    private bool IsDownAsPlanned(ManagerRecord manager, ClusterTopology topology) =>
        Uri.TryCreate(manager.Address, UriKind.Absolute, out var url)
        && options.Stored.FindManager(url.IdnHost) is not null
        && MemberHealth.IsHostExcused(topology, url.IdnHost);

    // No certificate outlasts its CA, so renewing one would not help then.
    private CheckLine Expiring(string certificate, DateTimeOffset expiry, InstanceKey? key)
    {
        var renewal = options.HasKeysInSettings()
            ? "The CA expires then. Replace it with 'infra/deploy.sh --rotate-keys begin', or set NextAuthorityKeys."
            : "The CA expires then. Renew it with the same key, and run 'ham4db init --ca-cert FILE --ca-key FILE' on each manager.";
        var advice =
            options.HasAuthority() && AuthorityPin.ExpiryOf(File.ReadAllText(options.AuthorityFile())) <= expiry
                ? renewal
                : "On a joined host, run 'ham4db-agent renew'. Otherwise replace its files; no restart is needed.";
        return new(
            CheckTopic.Certificates,
            CheckStatus.Warn,
            $"{certificate} is valid only until {expiry:u}. {advice}",
            Instance: key
        );
    }

    // Until its copies are made, the cluster looks like one that has lost its replicas, and the usual advice is wrong.
    private IEnumerable<CheckLine> CheckResumption(ClusterTopology topology)
    {
        var cluster = topology
            .Members.Keys.Select(key => options.Stored.ClusterOf(key.Host))
            .FirstOrDefault(found => found is not null);
        if (cluster?.Run is not { State: not SetupState.Succeeded, Resumption: { } begun } run)
        {
            yield break;
        }

        // The finding is shown for a few seconds longer, and the steps after the copies are brief.
        if (run.State == SetupState.Running && run.Steps.Skip(run.Completed).All(IsAfterCopies))
        {
            yield break;
        }

        if (topology.Primary is { IsLastCheckValid: false })
        {
            yield return new(
                CheckTopic.Managers,
                CheckStatus.Warn,
                $"Resuming from {begun.Source} waits for that server. If it cannot start, pause again, and repeat the restore or resume from another host.",
                $"ham4db pause {cluster.Name} --force"
            );
        }

        var held = begun.HoldsApplications && cluster.DataLoss is null ? " The routers hold applications back." : "";
        yield return new(
            CheckTopic.Managers,
            CheckStatus.Warn,
            run.State == SetupState.Failed
                ? $"Resuming from {begun.Source} has failed: {run.Message}"
                : $"Ham4Db is still resuming from {begun.Source}: {run.Steps[run.Completed].Description}{held}",
            $"ham4db resume {cluster.Name} --from {begun.Source} --confirm"
        );
    }

    private IEnumerable<CheckLine> CheckManagers(ClusterTopology topology)
    {
        if (store.IsInMemory)
        {
            yield return new(
                CheckTopic.Managers,
                CheckStatus.Warn,
                "The manager cannot write to its store, and keeps its state in memory. Free disk space there, or restore the permissions.",
                ShowManagers
            );
        }
        foreach (var manager in managers.Missing.Where(manager => !IsDownAsPlanned(manager, topology)))
        {
            yield return new(
                CheckTopic.Managers,
                CheckStatus.Warn,
                $"The manager at {manager.Address} has been silent since {manager.At:u}. Start it, or forget it if it is permanently gone.",
                ShowManagers
            );
        }

        foreach (var manager in managers.Living.Where(manager => manager.IsDiskFull))
        {
            yield return new(
                CheckTopic.Managers,
                CheckStatus.Warn,
                $"The manager at {manager.Address} cannot write to its data directory, and starts no recovery. Free disk space there, or restore the permissions.",
                ShowManagers
            );
        }

        (string Name, IReadOnlyList<ExpiringCertificate> Certificates)[] owners = managers.IsShared
            ?
            [
                .. managers.Living.Select(manager =>
                    ($"the manager at {manager.Address}", manager.ExpiringCertificates)
                ),
            ]
            : [("the manager", certificates.FindExpiring())];
        foreach (var (name, expiring) in owners)
        {
            foreach (var certificate in expiring)
            {
                yield return Expiring($"The {certificate.Setting} of {name}", certificate.ExpiresAt, key: null);
            }
        }
    }

    private IEnumerable<CheckLine> CheckAgent(ClusterTopology topology, ClusterMember member)
    {
        var key = member.Key;
        if (agents.Beside(key) is not [var agent, ..])
        {
            // A silent agent is forgotten after a while, but its server's vote is still missing.
            var isMissed =
                member is { IsUnderElections: true, IsLastCheckValid: true } && !MemberHealth.IsExcused(member);
            if (isMissed && topology.Desired.Find(key) is not null && time.GetElapsedTime(_startedAt) > FirstHeartbeats)
            {
                yield return AgentProblem(
                    $"The agent of {key} sends no heartbeats. Start it, or remove its server.",
                    key
                );
            }

            yield break;
        }

        if (misdirected.Find(agent.Report.Id) is { } problem)
        {
            yield return AgentProblem(problem, key);
            yield break;
        }

        if (!IsLive(agent))
        {
            // A host that is down is reported as such, and a manager that has just started has heard no agent yet.
            var hasListened = time.GetElapsedTime(_startedAt) > AgentFreshness.LostAfter(agent.Report);
            if (hasListened && member.IsLastCheckValid && !MemberHealth.IsExcused(member))
            {
                yield return AgentProblem(
                    $"The agent of {key} sends no heartbeats. Start it, or forget it if it is permanently gone.",
                    key
                );
            }

            yield break;
        }

        if (lockouts.Covers(member) && options.Stored.ClusterOf(key.Host) is { } cluster)
        {
            yield return new(
                CheckTopic.Agents,
                CheckStatus.Warn,
                $"{key} refuses the managers' passwords, as after their restore from an older backup.",
                $"ham4db protect {cluster.Name}",
                key
            );
        }

        if (agent.Report.CertificateExpiresAt is { } expiry)
        {
            yield return Expiring($"The certificate of the agent of {key}", expiry, key);
        }

        if (agent.Report.IsDiskFull)
        {
            yield return AgentProblem(
                $"The agent of {key} cannot write to its state directory, and refuses most actions. Free disk space there, or restore the permissions.",
                key
            );
        }

        if (agent.Report.IsWatchdogBroken)
        {
            yield return AgentProblem(
                $"The agent of {key} cannot use its hardware watchdog, and its log says why.",
                key
            );
        }

        var unreached = agent.Report.UnreachedWitnesses.Split(' ');
        foreach (
            var replica in topology
                .ReplicasOf(key)
                .Where(replica => replica.IsLastCheckValid && unreached.Contains($"{replica.Key}"))
        )
        {
            if (agents.Beside(replica.Key) is [var witness, ..] && IsLive(witness))
            {
                var port = AgentId.Of(witness.Report.Address, witness.Report.AgentPort + 1);
                yield return AgentProblem(
                    $"The agent of {replica.Key} does not confirm the write lease of {key}, which then depends on the managers. Open {port} to the other database hosts, or see that agent's log.",
                    key
                );
            }
        }
    }

    private bool IsLive(AgentRecord agent) => AgentFreshness.StateOf(agent, time.GetUtcNow()) == AgentState.Live;
}
