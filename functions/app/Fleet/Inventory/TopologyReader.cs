using Ham4Db.Core.Gtid;
using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>Makes topologies: from the rows of the store, or live by probing every instance at once.</summary>
public sealed class TopologyReader(
    FleetStore store,
    EngineRegistry engines,
    AgentDirectory agents,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan LostMemberTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The topology as last written, with the decisions of now.</summary>
    public async Task<ClusterTopology> ReadAsync(string clusterId, CancellationToken cancellationToken) =>
        Compose(
            clusterId,
            await store.Members.ListAsync(clusterId, cancellationToken),
            await store.States.GetAsync(clusterId, cancellationToken)
        );

    /// <summary>Which known instance a snapshot that was just taken names as its source; null for none. What the source calls itself there may be another of its addresses.</summary>
    public async Task<InstanceKey?> SourceOfAsync(
        string clusterId,
        InstanceSnapshot snapshot,
        CancellationToken cancellationToken
    )
    {
        var known = await store.Members.ListAsync(clusterId, cancellationToken);
        var topology = new ClusterTopology(
            clusterId,
            known.Select(m => m.Key == snapshot.Key ? m with { Snapshot = snapshot } : m)
        );
        return topology.SourceOf(snapshot.Key)?.Key ?? snapshot.Replication?.Source;
    }

    /// <summary>The topology as a probe of its instances sees it now.</summary>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="timeout">Bound for each probe.</param>
    /// <param name="dead">An instance that is known not to answer, so that it is not waited for; null for none.</param>
    /// <param name="cancellationToken">Stops the probes.</param>
    /// <param name="isWithoutDemoted">Former primaries that did not answer the last time are not waited for either.</param>
    public async Task<ClusterTopology> ProbeAsync(
        string clusterId,
        TimeSpan timeout,
        InstanceKey? dead,
        CancellationToken cancellationToken,
        bool isWithoutDemoted = false
    )
    {
        var known = await store.Members.ListAsync(clusterId, cancellationToken);
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        await agents.LoadForAsync(known.Select(member => member.Key));
        var demoted = isWithoutDemoted ? state.Demoted : [];
        var probed = await Task.WhenAll(
            known.Select(async member =>
            {
                if (
                    member.Key == dead
                    || IsSilentBystander(member, state)
                    || (!member.IsLastCheckValid && demoted.Any(d => d.Matches(member.Snapshot)))
                )
                {
                    return member with { IsLastCheckValid = false };
                }
                var limit = IsLostMember(member, state) && timeout > LostMemberTimeout ? LostMemberTimeout : timeout;
                var outcome = await engines
                    .For(member.Key)
                    .ProbeAsync(member.Key, member.Allow(limit), cancellationToken);
                return Record(member, outcome, state, time);
            })
        );
        return Compose(clusterId, probed, await store.States.GetAsync(clusterId, cancellationToken));
    }

    /// <summary>The topology as a probe of some of its instances sees it now; the others count as not reachable.</summary>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="living">Whom to ask.</param>
    /// <param name="timeout">Bound for each probe.</param>
    /// <param name="cancellationToken">Stops the probes.</param>
    public async Task<ClusterTopology> LookAsync(
        string clusterId,
        IEnumerable<InstanceKey> living,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var asked = living.ToHashSet();
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        var known = await store.Members.ListAsync(clusterId, cancellationToken);
        await agents.LoadForAsync(asked);
        var seen = await Task.WhenAll(
            known.Select(async member =>
                asked.Contains(member.Key)
                    ? Record(
                        member,
                        await engines.For(member.Key).ProbeAsync(member.Key, member.Allow(timeout), cancellationToken),
                        state,
                        time
                    )
                    : member with
                    {
                        IsLastCheckValid = false,
                    }
            )
        );
        return Compose(clusterId, seen, await store.States.GetAsync(clusterId, cancellationToken));
    }

    /// <summary>The member after a probe, marked with the clock and the decisions under which the probe ran.</summary>
    /// <param name="member">The member before the probe.</param>
    /// <param name="outcome">The probe's outcome.</param>
    /// <param name="state">The decisions that were known when the probe began.</param>
    /// <param name="time">The clock.</param>
    public static ClusterMember Record(
        ClusterMember member,
        ProbeOutcome outcome,
        ClusterState state,
        TimeProvider time
    )
    {
        var clock = time.GetClockMark();
        var before = clock.Align(member);

        // A new primary can restart before its first probe as one, and has then lost what its promotion gave it.
        if (outcome.Snapshot is { } seen)
        {
            before = before with
            {
                Snapshot = TermView.Promoted(before, state),
                // It has made up for an earlier loss as a replica, unless it has restarted again since its promotion.
                LostAtRestart =
                    TermView.PredatesPromotion(before, state) && seen.StartedAt == state.Term!.Process
                        ? ""
                        : TermView.RememberedLoss(before, state),
                RestartedReadOnly = before.RestartedReadOnly || state.Term?.OwesWritesTo(seen) == true,
                BeforeReverting = state.Term?.IsRevertedBy(seen) == true ? before.BeforeReverting ?? before : null,
            };
        }

        return Apply(before, outcome, time.GetUtcNow()) with
        {
            Clock = clock,
            ProbedAfterEpoch = outcome.Succeeded ? state.Term?.Epoch ?? 0 : member.ProbedAfterEpoch,
        };
    }

    /// <summary>The member after a probe.</summary>
    public static ClusterMember Apply(ClusterMember member, ProbeOutcome outcome, DateTimeOffset now) =>
        outcome.Snapshot is { } snapshot
            ? member with
            {
                // The prober knows whether we write the entries, and a server does not.
                Snapshot = snapshot with
                {
                    UsesPseudoGtid = snapshot.UsesPseudoGtid || member.Snapshot.UsesPseudoGtid,
                    ScheduledEvents = KnownEvent.After(member.Snapshot, snapshot),
                    ServerNumber = OwnNumber(member.Snapshot, snapshot),
                    Replicas =
                        IsFencedPrimary(member.Snapshot, snapshot)
                        || HasNoStandbySinceRestart(member.Snapshot, snapshot)
                            ? [.. member.Snapshot.Replicas.Union(snapshot.Replicas)]
                            : snapshot.Replicas,
                    SemiSync =
                        IsFencedPrimary(member.Snapshot, snapshot) && !snapshot.SemiSync.SourceEnabled
                            ? member.Snapshot.SemiSync
                            : snapshot.SemiSync,
                },
                IsLastCheckValid = true,
                IsLastCheckPartial = false,
                LastChecked = now,
                LastCheckError = "",
                IsKnownDown = false,
                RefusesConnections = false,
                DownSince = null,
                WasDownSince = HasRestarted(member, snapshot) ? member.DownSince : member.WasDownSince,
                LacksAgent = false,
                IsSilent = false,
                RanUnseen = false,
                DiscardedGtidSet = DiscardedRelayLog.Find(member, snapshot),
                IsUnseen = false,
                LostAtRestart = snapshot.Replication is null ? member.LostAtRestart : "",
                RestartedReadOnly =
                    snapshot is { IsReadOnly: true, Replication: null }
                    && (member.RestartedReadOnly || LostWritesAtRestart(member, snapshot)),
                RestartedWithoutSource =
                    snapshot is { IsReadOnly: true, Replication: null }
                    && (
                        member.RestartedWithoutSource
                        || (member.Snapshot.IsReplica && (member.IsUnseen || HasRestarted(member, snapshot)))
                    ),
                HadNoSourceAtRestart = HasRestarted(member, snapshot)
                    ? !member.Snapshot.IsReplica && !snapshot.IsReplica
                    : member.HadNoSourceAtRestart,
                Restarts = member.Restarts + (HasRestarted(member, snapshot) ? 1 : 0),
                StartedAfter = HasRestarted(member, snapshot) ? LastProbeBeforeStart(member) : member.StartedAfter,
                LastReplicationTls = snapshot.Replication is { } channel ? channel.Tls : member.LastReplicationTls,
                CommitWait = MeasureCommitWait(member, snapshot, now),
                ShortfallSince =
                    !snapshot.IsReplica && CommitCheck.LacksAcknowledgers(snapshot)
                        ? member.ShortfallSince ?? now
                        : null,
                BinlogPositionUnchangedSince = StandsStill(member.Snapshot, snapshot)
                    ? member.BinlogPositionUnchangedSince ?? member.LastChecked
                    : null,
            }
            : member with
            {
                IsLastCheckValid = false,
                IsLastCheckPartial = outcome.Failure!.IsPartial,
                LastChecked = now,
                LastCheckError = outcome.Failure.Message,
                IsKnownDown = outcome.Failure.IsDown,
                CommitWait = member.IsSilent && outcome.Failure.IsPartial ? MeasureSilence(member) : member.CommitWait,

                RefusesConnections = outcome.Failure.IsRefusedByServer(),
                DownSince = outcome.Failure.IsRefusedByServer() ? member.DownSince ?? now : null,
                LacksAgent = outcome.Failure.IsOfAgent,
                IsSilent =
                    outcome.Failure
                        is { IsOfAgent: true }
                            or { Kind: ProbeFailureKind.Timeout or ProbeFailureKind.UnknownHost },
            };

    // Commits may be waiting for a rebuild, a repair or a recovery, and each of its steps probes the whole cluster.
    private static bool IsLostMember(ClusterMember member, ClusterState state) =>
        member is { IsSilent: true, IsLastCheckPartial: false }
        && state
            is {
                ActiveRecovery: null
                    or { Kind: RecoveryKind.ReadOnlyPrimary }
                    or { Kind: RecoveryKind.DeadPrimary, IsForced: false },
                Term: { IsProtected: true } term
            }
        && term.Key != member.Key;

    // A failover does not need a standby site, and must not wait for one that is cut off.
    private static bool IsSilentBystander(ClusterMember member, ClusterState state) =>
        member is { IsLastCheckValid: false, IsSilent: true }
        && state is { ActiveRecovery: { Kind: RecoveryKind.DeadPrimary } failover, Work.Request.Site: null }
        && state.FindSite(member.Key) != state.FindSite(failover.Failed);

    // A fenced openGauss is down and shows no settings, but its standbys and whether its commits waited still decide what is lost.
    private static bool IsFencedPrimary(InstanceSnapshot before, InstanceSnapshot now) =>
        !before.IsReplica && now.Condition?.State == ServerState.Fenced;

    // The process that gave it another for a while may have died, or be another than this.
    private static long OwnNumber(InstanceSnapshot before, InstanceSnapshot now) =>
        before.ServerNumber != 0 && now.ServerNumber == InstanceSnapshot.StandInFor(before.ServerNumber)
            ? before.ServerNumber
            : now.ServerNumber;

    private static bool LostWritesAtRestart(ClusterMember before, InstanceSnapshot now) =>
        before is { IsUnseen: false, Snapshot: { IsReadOnly: false, Replication: null } }
        && now.HasRestartedSince(before.Snapshot);

    // The uptime cannot tell the restart of a server that had only just started, but its closed port does.
    private static bool HasRestarted(ClusterMember before, InstanceSnapshot now) =>
        !before.IsUnseen && (before.RefusesConnections || now.HasRestartedSince(before.Snapshot));

    private static DateTimeOffset LastProbeBeforeStart(ClusterMember before) =>
        before.RefusesConnections ? before.LastChecked : before.Snapshot.SeenAt;

    // After a partition, the replicas' connections resume later than the manager's, and a commit has waited all along.
    private static TimeSpan MeasureCommitWait(ClusterMember before, InstanceSnapshot seen, DateTimeOffset now) =>
        seen.SemiSync.WaitingCommit switch
        {
            null => TimeSpan.Zero,
            var commit when commit == before.Snapshot.SemiSync.WaitingCommit => before.CommitWait
                + (now - before.LastChecked),
            _ => MeasureSilence(before),
        };

    // On MariaDB, the first probe behind that commit is answered only in part.
    private static TimeSpan MeasureSilence(ClusterMember before) =>
        before switch
        {
            { IsLastCheckPartial: true } => before.CommitWait,
            { IsSilent: true } => before.CommitWait + (before.LastChecked - before.Snapshot.SeenAt),
            _ => TimeSpan.Zero,
        };

    // Further commits may still enter MySQL's binary log while all of them wait; none of them counts as executed.
    private static bool StandsStill(InstanceSnapshot before, InstanceSnapshot now) =>
        now.BinlogPosition == before.BinlogPosition
        || (
            now is { GtidKind: GtidKind.Oracle, ExecutedGtidSet.Length: > 0 }
            && now.ExecutedGtidSet == before.ExecutedGtidSet
        );

    /// <summary>Members with the decisions about them, as a topology.</summary>
    public ClusterTopology Compose(string clusterId, IReadOnlyCollection<ClusterMember> members, ClusterState state)
    {
        var now = time.GetUtcNow();
        var clock = time.GetClockMark();
        var placed = NamedChannels
            .Place(TermView.WithReverted(members, state))
            .Select(member => Decide(clock.Align(member), state, now))
            .ToList();
        var decided = SynchronousStandbys.Mark(clusterId, placed);
        var topology = new ClusterTopology(clusterId, decided);
        var alias = ClusterAlias.Suggested(topology, state);
        var filters = options.IgnoreOtherManagerClusterFilters;
        var ignoresManager =
            filters.Count > 0
            && ClusterNames
                .Of(options, new ClusterTopology(clusterId, decided, alias) { FormerAlias = state.FormerAlias })
                .AreChosenBy(filters);
        // Once a recovery has a plan, the cluster's settings are that plan's work in progress.
        var desired = state.ActiveRecovery?.Plan is null
            ? DesiredStateLearner.Learn(state.Desired, topology, state.Term?.Key)
            : state.Desired;
        var departed = desired.Members.Where(entry => entry.HasDeparted).Select(entry => entry.Key).ToList();
        var related = decided.Select(m =>
            OtherManagers.Mark(m, ignoresManager) with
            {
                ErrantGtidSet = Errant(topology, m, state),
                HasDeparted = departed.Contains(m.Key) && Departures.IsAlone(topology, m),
            }
        );
        return new ClusterTopology(clusterId, related, alias) { FormerAlias = state.FormerAlias, Desired = desired };
    }

    // A demoted primary has no source, so its errant transactions come from its attempt to rejoin.
    private static string? Errant(ClusterTopology topology, ClusterMember member, ClusterState state)
    {
        var demoted =
            member.IsDemoted && !member.Snapshot.IsReplica
                ? state.Demoted.First(d => d.Matches(member.Snapshot))
                : null;
        if (demoted is not { IsInvalidated: true })
        {
            return ErrantTransactions.Find(topology, member.Key);
        }

        // A server that has diverged has errant transactions, even if they could not be listed.
        return demoted.ErrantGtidSet is "" ? null : demoted.ErrantGtidSet;
    }

    private static ClusterMember Decide(ClusterMember member, ClusterState state, DateTimeOffset now)
    {
        var row = FleetTables.RowKey(member.Key);
        var placement = state.Desired.Placement;
        var isRebuilding = state.IsRebuilding(member.Key);
        var registered =
            state.PromotionRules.TryGetValue(row, out var rule) && rule.ExpiresAt > now
                ? rule.Rule
                : (PromotionRule?)null;
        return member with
        {
            Snapshot = TermView.WithRole(member, state),
            IsRebuilding = isRebuilding,
            // The promotion has given it its durability, whatever was suspected while it was still a candidate.
            RanUnseen =
                member.RanUnseen && !(state.Term is { IsProtected: true } && TermView.PredatesPromotion(member, state)),
            IsRebuildAutomatic = isRebuilding && state.IsRebuilding(member.Key, RecoveryRequest.AutomaticActor),
            IsDonor = state.IsDonor(member.Key),
            HoldsTerm = state.Term?.Key == member.Key,
            IsUnderElections = state.HoldsElections(),
            IsExpected = member.IsExpected || state.Term?.Key == member.Key,
            LostAtRestart = state.HoldsElections() ? "" : TermView.RememberedLoss(member, state),
            PredatesTerm = state.Term is { } latest && latest.Key != member.Key && !latest.Precedes(member),
            HoldsProtectedTerm = state.Term is { IsProtected: true } term && term.Key == member.Key,
            HasDeparted = state.Desired.Find(member.Key) is { HasDeparted: true },
            InMaintenance = isRebuilding || state.Maintenance.GetValueOrDefault(row)?.IsActive(now) == true,
            Downtime = state.Downtimes.TryGetValue(row, out var downtime) && downtime.EndsAt > now ? downtime : null,
            Placement = placement,
            PromotionRule =
                placement?.Of(member.Key).NeverPromote == true
                    ? PromotionRule.MustNot
                    : registered ?? member.Snapshot.DetectedPromotionRule ?? PromotionRule.Neutral,
            VirtualHost = state.VirtualNames.GetValueOrDefault(row, ""),
            IsDemoted = state.Demoted.Any(d => d.Matches(member.Snapshot)),
            IsUnfenced = state.Demoted.Any(d =>
                (d.IsUnfenced || (!d.IsBegun && MayHaveRestarted(member))) && d.Matches(member.Snapshot)
            ),
            IsDiverged = state.Demoted.Any(d => (d.IsInvalidated || d.AwaitsDecision) && d.Matches(member.Snapshot)),
            WasReplacedWithoutLoss = state.Demoted.Any(d =>
                d is { WasProtected: true, MayHaveCommitted: false } && d.Matches(member.Snapshot)
            ),
        };
    }

    // A refused connection proves that a server is down only for as long as its host keeps refusing.
    private static bool MayHaveRestarted(ClusterMember member) =>
        member is { IsLastCheckValid: false, IsSilent: true, IsKnownDown: false, Snapshot.IsReadOnly: false };

    // Only the standbys that it had before can show that an openGauss primary has restarted with stale data.
    private static bool HasNoStandbySinceRestart(InstanceSnapshot before, InstanceSnapshot now) =>
        now is { Key.Engine: DatabaseEngine.OpenGauss, Replication: null, Replicas: [] }
        && before.Replication is null
        && (now.HasRestartedSince(before) || OlderState.AwaitsFormerStandbys(before));
}
