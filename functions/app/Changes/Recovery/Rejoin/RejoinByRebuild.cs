using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// Brings back a former primary that runs as one: it is stopped, what it alone has is counted while nothing can be added, and it is set back only if nothing
/// acknowledged would be lost, or if a person has asked for it. Every step may be repeated, also by another process.
/// </summary>
public sealed class RejoinByRebuild(
    EngineRegistry engines,
    FleetStore store,
    TopologyReader reader,
    RecoveryTimeline timeline,
    DataOwnership ownership,
    LostTransactions lost,
    LogProver prover,
    TimeProvider time
)
{
    private const int MostFailures = 5;

    // Long enough for a standby to reconnect, or for a probe to find that it is refused.
    private static readonly TimeSpan ProofWait = TimeSpan.FromSeconds(15);

    /// <summary>The step that stops it.</summary>
    public const string Stop = "stop-old-primary";

    /// <summary>Runs it.</summary>
    /// <param name="ticket">The recovery that demoted it.</param>
    /// <param name="demotion">What is known of its demotion.</param>
    /// <param name="old">What was last known of it.</param>
    /// <param name="successor">Its successor, seen after that.</param>
    /// <param name="limit">Bound for the wait for its end.</param>
    /// <param name="startedBehind">It came back with an older state than its successor took over.</param>
    /// <param name="isDown">It does not answer.</param>
    /// <param name="cancellationToken">Gives up; what was begun on the host goes on.</param>
    public async Task<RejoinReport> RunAsync(
        EpochTicket ticket,
        DemotedInstance demotion,
        InstanceSnapshot old,
        InstanceSnapshot successor,
        TimeSpan limit,
        bool startedBehind,
        bool isDown,
        CancellationToken cancellationToken
    )
    {
        var (key, setBack) = (old.Key, engines.For(old.Key).SetBack!);
        var isApproved = demotion.ApprovalUid.Length > 0;
        var hasWaited =
            demotion.WasProtected
            || demotion.WasStale
            || (demotion.WasLossless && await WaitedLastAsync(ticket, old, cancellationToken));
        var isKept = hasWaited ? await KeepsItsCommitsAsync(ticket, successor, demotion, cancellationToken) : false;
        var order = new SetBackOrder(
            isApproved ? demotion.ApprovalUid : ticket.Uid,
            ticket.Epoch,
            $"{successor.Key} replaced it in recovery {ticket.Uid}"
        )
        {
            IsApproved = isApproved,
            StartedBehind = startedBehind,
            CommitsWaited = isKept == true,
            Server = new(key, old, IsRunning: false),
        };
        var errant = ErrantOf(old, successor, demotion, startedBehind);
        var isBegun = demotion.IsBegun || (await timeline.BegunAsync(ticket, Stop, cancellationToken)).Contains(key);
        RejoinReport Decision(string problem) => new(key, problem, errant) { IsBegun = isBegun, AwaitsDecision = true };
        try
        {
            var state = await setBack.LookAsync(old, order, cancellationToken);
            isBegun |= state.IsStopped || state.IsUnderWay;
            if (isDown && !isBegun && !isApproved && !state.RejoinsWhileDown)
            {
                throw new InstanceOperationException(
                    "The server does not respond. When it restarts, it will be stopped and rewound."
                );
            }
            if (successor.IsReplica || successor.IsSuperReadOnly)
            {
                throw new InstanceOperationException($"{successor.Key} is not running as a primary.");
            }
            if (
                state is { IsStandby: true, IsUnderWay: false, FailedToStart: true, Failures: < MostFailures }
                && !isApproved
            )
            {
                // Only the start is retried until it works, because every build could take a base backup.
                // The build below then restores the slot and waits for the stream.
                await EnsureInChargeAsync(ticket, cancellationToken);
                await setBack.StartAsync(key, order, limit, cancellationToken);
            }
            else if (state is { IsStandby: true, IsUnderWay: false } && !isApproved)
            {
                // A backup from the middle of its promotion starts as a standby without a source.
                var lacksSource = old is { Key.Engine: DatabaseEngine.PostgreSql, IsReplica: false };
                var cannotFollow = state.Failures > 0 || (!isDown && (errant.Length > 0 || lacksSource));
                return cannotFollow
                    ? Decision(
                        $"{key} is a standby but cannot follow {successor.Key}; its server log says why. Run 'ham4db rebuild {key}'."
                    )
                    : throw new InstanceOperationException(
                        "The server is already a standby, but no probe has confirmed that yet."
                    );
            }

            order = order with { NeedsFullCopy = isApproved && state.IsStandby };
            if (state.Failures >= MostFailures)
            {
                return Decision(
                    $"{key} could not be rewound in {state.Failures} attempts: its agent's log says why. Fix the cause, then request the rejoin again."
                );
            }
            var rulesOutLoss = false;
            var isForced = isApproved && demotion.IsApprovalForced;
            var replacement = isForced ? Replacement.Forced : Replacement.Requested;
            var proof = LogProof.None;

            // What this order has begun has passed the gate, and only its end leaves a server that can start.
            var hasPassed = !isForced && (state.IsUnderWay || (state.IsStandby && !isApproved));
            if (state is { IsUnderWay: false, IsStandby: false })
            {
                await EnsureInChargeAsync(ticket, cancellationToken);
                if (!state.IsStopped)
                {
                    await timeline.StepAsync(
                        ticket,
                        Stop,
                        key,
                        $"Stop {key}, and prevent it from starting as a primary.",
                        () => setBack.StopAsync(key, order, cancellationToken),
                        cancellationToken
                    );
                }
                isBegun = true;
                if (!isApproved)
                {
                    if (hasWaited && isKept != true)
                    {
                        await EnsureNoProofIsDueAsync(ticket, key, successor, cancellationToken);
                    }

                    var own = await setBack.ReadOwnAsync(old, successor, order, cancellationToken);
                    proof = own.Commits == 0 ? LogProof.NothingOwn : LogProof.None;
                    if (own.Commits != 0 && isKept == true && !own.AreExpendable)
                    {
                        proof = await prover.ProveAsync(ticket.ClusterId, demotion, successor.Key, cancellationToken);
                    }

                    if (!IsWanted(own, demotion, proof))
                    {
                        // Uncounted transactions get no automatic copy later, so a missing answer must not decide.
                        if (own.Commits is null && demotion.WasProtected && isKept is null)
                        {
                            throw new InstanceOperationException(
                                $"A standby of {successor.Key} does not respond, or is still catching up."
                            );
                        }

                        return Decision(
                            $"{key} stays down to prevent data loss: {own.Description}, and {successor.Key} never received them. Inspect them, or export and discard them with 'ham4db rebuild {key}'."
                        ) with
                        {
                            MayHoldLastCopy = own.Commits is null && key.Engine == DatabaseEngine.OpenGauss,
                            // A fenced server's settings no longer show that its commits waited.
                            WroteAlone =
                                !own.AreBeforeRestart
                                && !ClusterTopology.CommitsWait(old)
                                && demotion is { WasProtected: false, WasStale: false },
                            Lost = own.Commits is { } commits
                                ? $"{commits} transaction{(commits == 1 ? "" : "s")}"
                                : "",
                        };
                    }
                    order = order with { DiscardsOwn = proof != LogProof.NothingOwn };
                    rulesOutLoss = own is { Commits: 0, ReachesFork: true } && CommitLacks.SurvivesCrash(old);
                    replacement = own.AreExpendable ? Replacement.Requested : Replacement.Automatic;
                }
            }

            // An automatic rejoin leaves the check to the agent, because commits may be waiting for it.
            if (isApproved)
            {
                await ownership.EnsureAsync(key, cancellationToken);
                order = order with { Server = await ownership.IdentifyAsync(key, cancellationToken) };
            }
            if (!hasPassed)
            {
                var refusal = await lost.SaveAsync(
                    ticket.ClusterId,
                    key,
                    order.Uid,
                    replacement,
                    proof,
                    cancellationToken
                );
                if (refusal is not null)
                {
                    return Decision($"{refusal} 'ham4db rejoin {key} --discard --force' rejoins it anyway.");
                }
            }
            if (!hasPassed && !isApproved)
            {
                await EnsureSameProcessAsync(successor, cancellationToken);
            }
            await EnsureInChargeAsync(ticket, cancellationToken);
            await timeline.StepAsync(
                ticket,
                RecoveryTimeline.RejoinOldPrimary,
                key,
                $"Make {key} a standby of {successor.Key}, with a rewind if necessary.",
                async () =>
                {
                    var watch = new PromotionWatch(store, ticket, time);
                    var warnings = await watch.RunAsync(
                        token => setBack.FollowAsync(key, successor.Key, order, limit, token),
                        cancellationToken
                    );
                    foreach (var warning in warnings)
                    {
                        await timeline.RecordAsync(ticket, RecoveryTimeline.RejoinOldPrimary, key, warning, error: "");
                    }
                },
                cancellationToken
            );
            return new RejoinReport(key, "", "") { RulesOutLoss = rulesOutLoss };
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return new RejoinReport(key, $"{key} did not rejoin: {exception.Message}", ErrantGtidSet: null)
            {
                IsBegun = isBegun,
            };
        }
    }

    /// <summary>What a former primary has in its log and its successor lacks; since it started where that was with an older state.</summary>
    public static string ErrantOf(
        InstanceSnapshot old,
        InstanceSnapshot successor,
        DemotedInstance demotion,
        bool startedBehind
    ) =>
        startedBehind
            ? OlderState.WrittenSinceStart(old)
            : ErrantTransactions.LeftBehind(old, successor, demotion.PromotedAt).ToString()!;

    // Even if they can be exported, an operator looks at commits that a client may have seen succeed.
    private static bool IsWanted(OwnTransactions own, DemotedInstance demotion, LogProof proof) =>
        own.AreExpendable
        || proof == LogProof.NothingOwn
        || (demotion.Key.Engine == DatabaseEngine.OpenGauss && proof == LogProof.NeverAcknowledged)
        || (own is { Commits: not null, AreBeforeRestart: true } && demotion.WasLossless);

    // A successor that has restarted may have been restored, and the former primary may then hold the only copy of its
    // commits. A standby that has followed it since the failover could not stream from a restored one. In a
    // protected cluster any standby counts, because a restored primary is fenced. One that is as old can follow it
    // sooner, and the former primary's commits then remain only in its exported WAL.
    // The result is null if only a standby that is silent, reconnecting or still replaying could prove it.
    private async Task<bool?> KeepsItsCommitsAsync(
        EpochTicket ticket,
        InstanceSnapshot successor,
        DemotedInstance demotion,
        CancellationToken cancellationToken
    )
    {
        if (successor.FindStart() <= demotion.At)
        {
            return true;
        }

        var topology = await reader.ProbeAsync(
            ticket.ClusterId,
            ProbeTimeouts.Patient,
            dead: demotion.Key,
            cancellationToken
        );
        var standbys = topology.ReplicasOf(successor.Key);
        var promotedAt =
            GtidSet.TryParse(successor.GtidKind, demotion.PromotedAt, out var promoted)
            && promoted is WalSet { IsEmpty: false } wal
                ? wal.End
                : ulong.MaxValue;
        var witnesses = standbys
            .Where(standby =>
                standby is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: true }
                && (demotion.WasProtected || standby.FindStart() <= demotion.At)
            )
            .ToList();
        if (witnesses.Exists(standby => HasReachedPromotion(standby.Snapshot)))
        {
            return true;
        }

        return HasReachedPromotion(successor) || standbys.Any(standby => !standby.IsLastCheckValid) ? null : false;

        bool HasReachedPromotion(InstanceSnapshot server) => WalSet.Parse(server.ExecutedGtidSet).End >= promotedAt;
    }

    // This server could acknowledge the commits of a restored successor before another standby exposes the restore.
    private async Task EnsureNoProofIsDueAsync(
        EpochTicket ticket,
        InstanceKey key,
        InstanceSnapshot successor,
        CancellationToken cancellationToken
    )
    {
        var topology = await reader.ProbeAsync(ticket.ClusterId, ProbeTimeouts.Patient, dead: key, cancellationToken);

        // An openGauss standby that is still locked out, or that the successor has refused, names this server as its source.
        var standbys = topology
            .ReplicasOf(successor.Key)
            .Concat(topology.ReplicasOf(key).Where(standby => standby.Key.Engine == DatabaseEngine.OpenGauss));
        var isRecent = successor.SeenAt - successor.FindStart() <= ProofWait;
        var unconnected = standbys.Where(standby =>
            standby is { IsLastCheckValid: true, Snapshot.Replication.IsConnected: false }
        );
        if (unconnected.Any(standby => isRecent || standby.Snapshot.Condition is { IsRefused: true }))
        {
            throw new InstanceOperationException(
                $"{successor.Key} has restarted, and a standby has not reconnected yet."
            );
        }
    }

    // The logs were compared with this process. A successor that was restored since may have lost what they shared.
    private async Task EnsureSameProcessAsync(InstanceSnapshot successor, CancellationToken cancellationToken)
    {
        var outcome = await engines
            .For(successor.Key)
            .ProbeAsync(successor.Key, ProbeTimeouts.Patient, cancellationToken);
        if (outcome.Snapshot is not { IsSuperReadOnly: false } now || now.HasRestartedSince(successor))
        {
            throw new InstanceOperationException($"{successor.Key} has failed or restarted during the rejoin.");
        }
    }

    // A fenced openGauss shows no settings, and its stored snapshot keeps those that it had as a primary.
    private async Task<bool> WaitedLastAsync(
        EpochTicket ticket,
        InstanceSnapshot old,
        CancellationToken cancellationToken
    )
    {
        if (old.Condition?.State == ServerState.Fenced)
        {
            var members = await store.Members.ListAsync(ticket.ClusterId, cancellationToken);
            old = members.FirstOrDefault(member => member.Key == old.Key)?.Snapshot ?? old;
        }

        return ClusterTopology.CommitsWait(old) && !old.SemiSync.GoesOnAlone;
    }

    private async Task EnsureInChargeAsync(EpochTicket ticket, CancellationToken cancellationToken)
    {
        var state = await store.States.GetAsync(ticket.ClusterId, cancellationToken);
        if (state.Epoch != ticket.Epoch)
        {
            throw new InstanceOperationException(
                $"The cluster's epoch is {state.Epoch} and not {ticket.Epoch}: a newer recovery takes precedence."
            );
        }
    }
}
