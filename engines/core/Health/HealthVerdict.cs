using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Reconciliation;

namespace Ham4Db.Core.Health;

/// <summary>The one function that decides a cluster's health. The CLI, web UI, API and metrics only display it. Pure.</summary>
public static class HealthVerdict
{
    // The checks that have reasons of their own. Any other one says that a failover would not work.
    private static readonly Dictionary<string, string> CodeOfTopic = new(StringComparer.Ordinal)
    {
        [CheckTopic.Router] = HealthCode.RouterProblem,
        [CheckTopic.Disk] = HealthCode.DiskFilling,
        [CheckTopic.Agents] = HealthCode.AgentProblem,
        [CheckTopic.Managers] = HealthCode.ManagerMissing,
        [CheckTopic.Load] = HealthCode.ManagerOverloaded,
        [CheckTopic.Certificates] = HealthCode.CertificateExpiring,
    };

    /// <summary>Judges a cluster.</summary>
    public static ClusterHealth Judge(HealthFacts facts)
    {
        if (facts.Pause is { } pause)
        {
            return PauseHealth.Judge(facts.Topology, pause);
        }

        List<HealthReason> failover = [.. OfFailover(facts)];
        var reasons = OfMonitoring(facts)
            .Concat(OfDoubt(facts))
            .Concat(OfPrimary(facts))
            .Concat(OfFindings(facts))
            .Concat(MemberHealth.Of(facts))
            .Concat(OfDrift(facts))
            .Concat(OfChecks(facts))
            .Concat(failover)
            .OrderByDescending(reason => reason.State)
            .ToList();

        // The store stops with the cluster that holds it. That is an effect, and would distract from the cause.
        if (facts.HoldsStore && reasons is [{ State: HealthState.Down }, ..])
        {
            reasons.RemoveAll(reason => reason.Code is HealthCode.StoreUnreachable or HealthCode.NotMonitored);
        }

        var isReady = failover.Count == 0 && !facts.IsStale && facts.Topology.Primary is { IsLastCheckValid: true };
        return new ClusterHealth(reasons.FirstOrDefault()?.State ?? HealthState.Healthy, reasons, isReady);
    }

    /// <summary>Whether a member accepts writes and has no source in its cluster, other than a co-primary.</summary>
    public static bool IsWritablePrimary(ClusterTopology topology, ClusterMember member) =>
        member
            is { IsLastCheckValid: true, Snapshot: { IsReadOnly: false, Replication: null or { IsDetached: false } } }
        && topology.CanonicalKey(member.Key) == member.Key
        && (topology.SourceOf(member.Key) is null || topology.IsCoPrimary(member.Key));

    private static IEnumerable<HealthReason> OfMonitoring(HealthFacts facts)
    {
        // The manager has yet to probe the cluster itself, and knows only that it cannot commit there.
        if (facts is { IsStale: true, IsDetached: true, HoldsStore: true })
        {
            yield return new(
                HealthCode.NotMonitored,
                HealthState.Degraded,
                "The primary accepts no commits from this manager, which is now probing the servers for the cause.",
                ""
            );
            yield break;
        }

        if (facts.IsStale)
        {
            yield return new(
                HealthCode.NotMonitored,
                HealthState.Degraded,
                facts.IsDetached
                    ? "This manager works from its copy of the store, and has no recent probe of the cluster."
                    : "No manager has probed the cluster recently. See the service's log.",
                ""
            );
        }

        if (facts.IsDetached)
        {
            yield return new(
                HealthCode.StoreUnreachable,
                HealthState.AtRisk,
                facts.HoldsStore
                    ? "This manager cannot commit to the shared store, which is on this cluster. The primary may be down, or may lack a replica that acknowledges commits."
                    : "This manager cannot reach the shared store. See the service's log.",
                ""
            );
        }

        if (facts.IsRecovering)
        {
            yield return new(
                HealthCode.Recovering,
                HealthState.Degraded,
                "A recovery is running.",
                $"ham4db recoveries {facts.Topology.ClusterId}"
            );
        }
    }

    // It comes first, because the remedies for its symptoms could give the cluster a second writer.
    private static IEnumerable<HealthReason> OfDoubt(HealthFacts facts)
    {
        if (facts.ElectionWait is { } election)
        {
            yield return new(HealthCode.FailoverHeld, HealthState.Down, election, "");
        }

        if (
            facts is not { IsRecovering: false, InDoubt: { } plan }
            || facts.Topology.Primary is { IsLastCheckValid: true, Snapshot.IsReadOnly: false }
        )
        {
            yield break;
        }

        var silent = facts
            .Topology.Members.Values.Where(member => !member.IsLastCheckValid)
            .Select(member => member.Key)
            .ToList();
        var wait =
            silent.Count > 0 ? $" Ham4Db is waiting for members that do not respond: {string.Join(", ", silent)}." : "";
        yield return new(
            HealthCode.FailoverHeld,
            HealthState.Down,
            $"{plan.Candidate} may have been promoted, so {plan.OldPrimary} accepts no writes.{wait} To decide yourself, run 'ham4db accept-primary {plan.OldPrimary}'.",
            $"ham4db recoveries {facts.Topology.ClusterId}"
        );
    }

    private static IEnumerable<HealthReason> OfPrimary(HealthFacts facts)
    {
        var topology = facts.Topology;
        var analysis = $"ham4db analysis {topology.ClusterId}";
        if (topology.Primary is not { } primary)
        {
            var acceptsWrites = topology.Members.Values.Any(member => IsWritablePrimary(topology, member));
            yield return acceptsWrites
                ? new(
                    HealthCode.NoPrimary,
                    HealthState.Degraded,
                    "The writable server has a source outside the cluster, and is not recognized as the primary.",
                    analysis
                )
                : new(HealthCode.NoWritablePrimary, HealthState.Down, "The cluster has no primary.", analysis);
            yield break;
        }

        if (topology.RunsWithoutAgent(primary))
        {
            yield return MemberHealth.AgentIsDown($"{primary.Key}");
            yield break;
        }

        if (!primary.IsLastCheckValid)
        {
            yield return new(
                HealthCode.NoWritablePrimary,
                HealthState.Down,
                $"The primary {primary.Key} cannot be reached.",
                analysis
            );
            yield break;
        }

        if (primary.Snapshot.IsReadOnly)
        {
            yield return new(
                HealthCode.NoWritablePrimary,
                HealthState.Down,
                $"The primary {primary.Key} is read-only.",
                analysis
            );
        }

        if (CommitCheck.FindBarrier(primary.Snapshot) is { } barrier)
        {
            yield return new(HealthCode.NoWritablePrimary, HealthState.Down, barrier, analysis);
        }

        if (CommitCheck.FindBlock(topology, primary) is { } block)
        {
            yield return new(HealthCode.CommitsBlocked, HealthState.Down, block, ShowDesired(facts));
        }

        if (facts.Differences.FirstOrDefault(difference => difference.Kind == DifferenceKind.Durability) is { } lost)
        {
            yield return new(HealthCode.DurabilityLost, HealthState.Degraded, lost.Description, ShowDesired(facts));
        }
        else if (
            primary.Snapshot.SemiSync is { SourceEnabled: true, WaitForReplicaCount: > 0 }
            && !ClusterTopology.CommitsWait(primary.Snapshot)
        )
        {
            yield return new(
                HealthCode.DurabilityLost,
                HealthState.Degraded,
                $"Commits on {primary.Key} do not always wait for a replica, although synchronous replication is configured.",
                analysis
            );
        }

        if (facts.FailedChecks.FirstOrDefault(line => RefusesClients(line, primary)) is { } refused)
        {
            yield return new(
                HealthCode.NoNewConnections,
                HealthState.Down,
                refused.Description,
                $"ham4db check {topology.ClusterId}"
            );
        }
    }

    private static IEnumerable<HealthReason> OfChecks(HealthFacts facts) =>
        facts
            .FailedChecks.Where(line => CodeOfTopic.ContainsKey(line.Topic))
            .Select(line => new HealthReason(
                CodeOfTopic[line.Topic],
                IsRouterWithoutWriter(line, facts) ? HealthState.Down : HealthState.AtRisk,
                line.Description,
                line.Topic is CheckTopic.Agents or CheckTopic.Managers or CheckTopic.Load
                    ? line.Fix
                    : $"ham4db check {facts.Topology.ClusterId}"
            ));

    // A router's line names the server to which it fails to send writes.
    private static bool IsRouterWithoutWriter(CheckLine line, HealthFacts facts) =>
        line is { Topic: CheckTopic.Router, Instance: { } key } && key == facts.Topology.Primary?.Key;

    // The other kinds of differences have reasons of their own.
    private static IEnumerable<HealthReason> OfDrift(HealthFacts facts) =>
        facts
            .Differences.Where(difference =>
                difference.Kind
                    is DifferenceKind.Writable
                        or DifferenceKind.NotAcknowledging
                        or DifferenceKind.WaitsForReplicas
                        or DifferenceKind.FormerSource
                        or DifferenceKind.Credentials
                        or DifferenceKind.WrongAcknowledgers
            )
            .Where(difference => !MemberHealth.IsExcused(facts.Topology.Members[difference.Instance]))
            .Where(difference => !IsOnlyPreparation(difference, facts.Topology))
            .DistinctBy(difference => difference.Kind)
            .Select(difference => new HealthReason(
                HealthCode.Drift,
                HealthState.AtRisk,
                difference.Description,
                ShowDesired(facts)
            ));

    // No commit waits for a standby site, so the setting matters only after that site's promotion.
    private static bool IsOnlyPreparation(Difference difference, ClusterTopology topology) =>
        difference.Kind == DifferenceKind.NotAcknowledging
        && difference.IsSafe()
        && topology.IsAtStandbySite(topology.Members[difference.Instance]);

    private static string ShowDesired(HealthFacts facts) => $"ham4db desired {facts.Topology.ClusterId}";

    private static bool RefusesClients(CheckLine line, ClusterMember primary) =>
        line.Topic == CheckTopic.Connection && line.Instance == primary.Key;

    // Findings about replicas repeat what MemberHealth says. A downtime excuses no finding about the primary.
    private static IEnumerable<HealthReason> OfFindings(HealthFacts facts)
    {
        var topology = facts.Topology;
        var findings = facts.Findings.Where(finding => !topology.Members[finding.Instance].IsDemoted).ToList();
        var problems = findings.Where(finding =>
            finding is { Code: not AnalysisCode.NoProblem } and ({ IsPrimary: true } or { IsCoPrimary: true })
        );
        foreach (var finding in problems.DistinctBy(finding => finding.Code))
        {
            var runbook = $"ham4db runbook {finding.Code}";
            yield return new(HealthCode.PrimaryProblem, HealthState.Degraded, Describe(finding, findings), runbook);
        }

        var errant = topology.Members.Values.Where(HasErrantTransactions).Select(member => member.Key).ToList();
        if (errant.Count > 0 && findings.Exists(finding => finding.Warnings.Contains(StructureWarning.ErrantGtid)))
        {
            yield return new(
                HealthCode.TopologyWarning,
                HealthState.AtRisk,
                $"These replicas have transactions that their source lacks: {string.Join(", ", errant)}.",
                $"ham4db errant {errant[0]}"
            );
        }
        else if (findings.Exists(finding => finding.Warnings.Count > 0))
        {
            yield return new(
                HealthCode.TopologyWarning,
                HealthState.AtRisk,
                "The topology has warnings.",
                $"ham4db analysis {topology.ClusterId}"
            );
        }
    }

    private static bool HasErrantTransactions(ClusterMember member) =>
        member is { IsDemoted: false, ErrantGtidSet.Length: > 0 } && !MemberHealth.IsExcused(member);

    private static string Describe(Finding finding, List<Finding> findings)
    {
        if (finding.Code != AnalysisCode.DuplicatePrimary)
        {
            return finding.Description;
        }

        var writers = findings.Where(other => other.Code == finding.Code).Select(other => other.Instance);
        return $"{finding.Description} These servers accept writes: {string.Join(", ", writers)}.";
    }

    private static IEnumerable<HealthReason> OfFailover(HealthFacts facts)
    {
        // The signs may be leftovers, and then no manager would replace a dead primary.
        if (OtherManagers.Explain(facts.Topology) is { } managed)
        {
            yield return new(
                HealthCode.ManagedElsewhere,
                HealthState.AtRisk,
                managed,
                $"ham4db analysis {facts.Topology.ClusterId}"
            );
            yield break;
        }

        // Another manager's failovers are not ours to judge.
        if (
            facts.Blockers.Any(blocker =>
                blocker.Code is BlockerCode.GroupReplicationManaged or BlockerCode.ManagedElsewhere
            )
        )
        {
            yield break;
        }

        if (facts.Hold is { } hold)
        {
            yield return new(HealthCode.FailoverNotAutomatic, HealthState.AtRisk, hold.Description, hold.Command);
        }

        if (facts.Topology.Primary is not { IsLastCheckValid: true } primary)
        {
            if (ExplainWait(facts) is { } wait)
            {
                yield return new(HealthCode.FailoverHeld, HealthState.AtRisk, wait, "");
            }

            yield break;
        }

        if (
            primary is { RestartedReadOnly: true, LostAtRestart: "" }
            && facts is { IsRecovering: false, Refusal: { } refusal }
        )
        {
            yield return new(HealthCode.FailoverHeld, HealthState.AtRisk, refusal, "");
        }

        var check = $"ham4db check {facts.Topology.ClusterId}";
        if (facts.Candidate is null || facts.Blockers.Any(blocker => blocker.Code != BlockerCode.NotAutomatic))
        {
            yield return new(
                HealthCode.FailoverBlocked,
                HealthState.AtRisk,
                $"If {primary.Key} failed now, it would not be replaced.",
                check
            );
        }

        if (facts.FailoverBlocksCommits)
        {
            yield return new(
                HealthCode.FailoverBlocksCommits,
                HealthState.AtRisk,
                $"If {primary.Key} failed now, applications could not commit on its successor.",
                check
            );
        }

        if (FindWeakness(facts) is { } weakness)
        {
            yield return new(HealthCode.WeakCandidate, HealthState.AtRisk, weakness, check);
        }

        if (
            facts.FailedChecks.FirstOrDefault(line =>
                !CodeOfTopic.ContainsKey(line.Topic) && !RefusesClients(line, primary)
            ) is
            { } failed
        )
        {
            yield return new(HealthCode.CheckFailed, HealthState.AtRisk, failed.Description, check);
        }
    }

    private static string? ExplainWait(HealthFacts facts)
    {
        if (
            facts is not { IsStale: false, Hold: null, ElectionWait: null, Topology.Primary: { } primary }
            || facts.Topology.RunsWithoutAgent(primary)
        )
        {
            return null;
        }

        // A refused failover is tried again every few seconds, and its reason must not vanish each time.
        if (facts.IsRecovering)
        {
            return facts.Refusal is null ? null : $"The previous attempt was refused. {facts.Refusal}";
        }

        if (facts.Refusal is { } refusal)
        {
            return $"The failover is held. {refusal}";
        }

        var isUnconfirmed = facts.Findings.Any(finding =>
            finding.Instance == primary.Key
            && finding.Code is AnalysisCode.UnreachablePrimary or AnalysisCode.UnreachablePrimaryWithLaggingReplicas
        );
        return isUnconfirmed && primary.IsSilent && !primary.IsLastCheckPartial && facts.Tolerance is { } tolerance
            ? $"A failover starts after {tolerance.TotalSeconds:0.#} s of silence, if the replicas have lost the primary too."
            : null;
    }

    // A failover has not worked if the successor lacks tables, or can never have the cluster's durability.
    private static string? FindWeakness(HealthFacts facts)
    {
        var topology = facts.Topology;
        if (facts.Candidate is not { } key || topology.Members.GetValueOrDefault(key) is not { } candidate)
        {
            return null;
        }

        if (candidate.Snapshot.Replication is { HasFilters: true })
        {
            return $"A failover would promote {key}, which lacks the rows that its replication filters leave out.";
        }

        return topology.Desired.Durability.Acknowledgers > 0 ? CommitForecast.WhyNeverWaits(candidate.Snapshot) : null;
    }
}
