using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Action = Ham4Db.Agent.Protocol.Action;
using OperationStatus = Ham4Db.Agent.Protocol.OperationStatus;

namespace Ham4Db.Functions.Changes;

/// <summary>Advances a rebuild. A step can run twice, also on two managers at once, because an agent runs each operation ID once.</summary>
public sealed class RebuildStep(
    FleetStore store,
    TopologyReader reader,
    RebuildAgents agents,
    DataOwnership ownership,
    RebuildPlanning planning,
    LostTransactions lost,
    ReplicaAttachment attachment
)
{
    private const int CopyAttempts = 3;
    private const int OtherAttempts = 30;
    private const string PrimaryChanged =
        "A recovery ran during the rebuild, so the copy may not fit the primary. Start the rebuild again.";

    private static readonly TimeSpan BriefBuild = TimeSpan.FromSeconds(5);

    /// <summary>Returns the record to store, or null if the rebuild has ended or another orchestration has taken over.</summary>
    [Function(DurableNames.RebuildStep)]
    public async Task<RebuildRecord?> RunAsync([ActivityTrigger] RebuildId id, FunctionContext context)
    {
        var cancellationToken = context.CancellationToken;
        var state = await store.States.GetAsync(id.ClusterId, cancellationToken);
        if (
            id.Generation < state.Generation
            || state.Rebuilds.FirstOrDefault(stored => stored.Uid == id.Uid)
                is not { Phase: not RebuildPhase.Ended } rebuild
        )
        {
            return null;
        }
        try
        {
            return rebuild.Phase switch
            {
                RebuildPhase.Install => await InstallAsync(id.ClusterId, rebuild, cancellationToken),
                RebuildPhase.Cleanup => await CleanUpAsync(id.ClusterId, rebuild, cancellationToken),
                // Install has removed the server's source, so a cancellation waits until replication has started.
                RebuildPhase.Attach when rebuild is { MayBeInstalled: true, Goal: null } => await StartReplicationAsync(
                    id.ClusterId,
                    rebuild,
                    cancellationToken
                ),
                _ when rebuild.CanceledBy is not null => rebuild.Finish(Canceled(rebuild)),
                RebuildPhase.Attach => await attachment.AdvanceAsync(id.ClusterId, rebuild, cancellationToken),
                _ when state.ActiveRecovery is not null => rebuild with { Progress = "waiting for a recovery" },
                _ when !RebuildTransitions.HasSamePrimary(state, rebuild) => rebuild.Finish(PrimaryChanged),
                RebuildPhase.Copy => await CopyAsync(id.ClusterId, rebuild, cancellationToken),
                _ => await ExportAsync(id.ClusterId, rebuild, cancellationToken),
            };
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            var hasAgent = await agents.FindAsync(rebuild.Request.Instance, cancellationToken) is not null;
            return AfterFailure(rebuild with { Progress = exception.Message }, hasAgent);
        }
    }

    private static RebuildRecord AfterFailure(RebuildRecord rebuild, bool hasAgent)
    {
        // Silence does not show that a step has stopped, so the server stays reserved for as long as its agent is known.
        var mayBeRunning =
            rebuild
            is { Phase: RebuildPhase.Copy or RebuildPhase.Install }
                or { Phase: RebuildPhase.Cleanup, MayBeInstalled: true, Error.Length: > 0 };
        if (mayBeRunning && hasAgent)
        {
            return rebuild;
        }
        if (rebuild.Failures < OtherAttempts)
        {
            return rebuild with { Failures = rebuild.Failures + 1 };
        }
        return rebuild.Phase == RebuildPhase.Cleanup
            ? rebuild.Note($"Files may be left on the host: {rebuild.Progress}").Enter(RebuildPhase.Ended)
            : rebuild.Finish(rebuild.Progress);
    }

    private static string Canceled(RebuildRecord rebuild) => $"Canceled by {rebuild.CanceledBy}.";

    private static ActRequest RequestFor(RebuildRecord rebuild, Action action, InstanceKey source) =>
        new()
        {
            OperationId = $"{rebuild.Uid}-{action}",
            Order = rebuild.Uid,
            Action = action,
            Role = rebuild.IsCascade ? Role.CascadeStandby : Role.Standby,
            SourceHost = source.Host,
            SourcePort = source.Port,
            Rebuild = new() { Confirmed = rebuild.Request.IsConfirmed, FromBackup = rebuild.Request.FromBackup },
        };

    private static RebuildRecord Follow(RebuildRecord rebuild, Operation operation, RebuildPhase next)
    {
        var message = AgentFailures.Clean(operation.Message);
        rebuild = rebuild.Note(operation.Warnings.Select(AgentFailures.Clean));
        return (operation.Status, rebuild.Phase) switch
        {
            (OperationStatus.OperationSucceeded, _) => rebuild.Enter(next),
            (OperationStatus.OperationFailed, RebuildPhase.Cleanup) => rebuild
                .Note($"Files may be left on the host: {message}")
                .Enter(next),
            (OperationStatus.OperationFailed, RebuildPhase.Copy) when rebuild.Failures + 1 < CopyAttempts =>
                rebuild with
                {
                    Failures = rebuild.Failures + 1,
                    Progress = message,
                    Percent = null,
                },
            (OperationStatus.OperationFailed, _) => rebuild.Finish(message),
            _ => rebuild with { Progress = message, Percent = operation.HasPercent ? operation.Percent : null },
        };
    }

    private async Task<RebuildRecord> CopyAsync(
        string clusterId,
        RebuildRecord rebuild,
        CancellationToken cancellationToken
    )
    {
        var key = rebuild.Request.Instance;
        var topology = await reader.ReadAsync(clusterId, cancellationToken);
        if (topology.Members.GetValueOrDefault(rebuild.Request.Donor ?? rebuild.Primary)?.Snapshot is not { } donor)
        {
            return rebuild.Finish("The donor has left the cluster.");
        }
        var request = RequestFor(rebuild, Action.Copy, donor.Key);
        request.OperationId += $"-{rebuild.Failures}";
        var known = await agents.FindOperationAsync(key, request.OperationId, cancellationToken);
        if (known is null or { Status: OperationStatus.OperationInterrupted })
        {
            request.Rebuild.Member = (await ownership.IdentifyAsync(key, cancellationToken)).ToIdentity();
            try
            {
                request.Rebuild.ExpectedBytes = rebuild.Request.FromBackup
                    ? 0
                    : await planning.MeasureDonorAsync(donor, cancellationToken);
                if (donor.Flavor == ServerFlavor.MariaDb && !rebuild.Request.FromBackup)
                {
                    request.Rebuild.MergeFrom(await agents.OfferBackupAsync(donor.Key, cancellationToken));
                }
            }
            catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
            {
                // The server's own agent has just confirmed that no copy is running, so the rebuild can end.
                return rebuild.DonorFailures < OtherAttempts
                    ? rebuild with
                    {
                        DonorFailures = rebuild.DonorFailures + 1,
                        Progress = exception.Message,
                    }
                    : rebuild.Finish($"The donor {donor.Key} is not available. {exception.Message}");
            }
        }
        rebuild = rebuild with { DonorFailures = 0 };
        return Follow(rebuild, await agents.RunAsync(key, request, cancellationToken), RebuildPhase.Export);
    }

    private async Task<RebuildRecord> ExportAsync(
        string clusterId,
        RebuildRecord rebuild,
        CancellationToken cancellationToken
    )
    {
        var key = rebuild.Request.Instance;
        var replacement = await FindReplacementAsync(clusterId, rebuild, cancellationToken);
        var export = await lost.ExportAsync(clusterId, key, rebuild.Uid, replacement, cancellationToken);
        if (export is null)
        {
            return rebuild with { Progress = "reading the log" };
        }
        if (export.HasFailed)
        {
            return rebuild.Finish(export.Note);
        }
        rebuild = rebuild.Note(export.Note.Length > 0 ? [export.Note] : []) with
        {
            IsSaved = export.IsComplete,
            SavedTransactions = export.Transactions,
        };
        if (!rebuild.Request.Copies())
        {
            return rebuild.Finish();
        }
        return ReplacementGate.WhyNot(key, replacement, export, LogProof.None) is { } refusal
            ? rebuild.Finish(refusal)
            : rebuild.Enter(RebuildPhase.Install) with
            {
                MayBeInstalled = true,
            };
    }

    // After an incomplete export the old data directory is kept, so a protected cluster need not wait for an operator.
    private async Task<Replacement> FindReplacementAsync(
        string clusterId,
        RebuildRecord rebuild,
        CancellationToken cancellationToken
    )
    {
        var isAutomatic = rebuild.Actor == RecoveryRequest.AutomaticActor;
        if (rebuild.Request.Instance.Engine == DatabaseEngine.OpenGauss)
        {
            return isAutomatic ? Replacement.Automatic : Replacement.Requested;
        }

        var state = await store.States.GetAsync(clusterId, cancellationToken);
        return isAutomatic && state.Term is not { IsProtected: true } ? Replacement.Automatic : Replacement.KeepsTables;
    }

    private async Task<RebuildRecord> InstallAsync(
        string clusterId,
        RebuildRecord rebuild,
        CancellationToken cancellationToken
    )
    {
        var key = rebuild.Request.Instance;
        var request = RequestFor(rebuild, rebuild.Rewinds() ? Action.Build : Action.Install, rebuild.Primary);
        request.OperationId += rebuild.DonorFailures > 0 ? $"-{rebuild.DonorFailures}" : "";
        var known = await agents.FindOperationAsync(key, request.OperationId, cancellationToken);
        if (known is { Status: not OperationStatus.OperationInterrupted })
        {
            return await FollowInstallationAsync(clusterId, rebuild, known, cancellationToken);
        }
        // Any amount of time may have passed since the plan. Only a swap that stopped halfway is finished regardless.
        var isHalfway =
            (known is not null || rebuild.DonorFailures > 0)
            && await agents.InspectAsync(key, cancellationToken) is { HalfBuilt: true };
        if (!isHalfway && await WhyUnsafeAsync(clusterId, rebuild, cancellationToken) is { } reason)
        {
            return rebuild.Finish(reason);
        }
        request.Rebuild.Member = (await ownership.IdentifyAsync(key, cancellationToken)).ToIdentity();
        await attachment.LeaveOwnClusterAsync(clusterId, key, cancellationToken);
        var operation = await agents.RunAsync(key, request, cancellationToken);
        return await FollowInstallationAsync(clusterId, rebuild, operation, cancellationToken);
    }

    // openGauss copies in place, so a build that has lost its source leaves a server that only another build repairs.
    private async Task<RebuildRecord> FollowInstallationAsync(
        string clusterId,
        RebuildRecord rebuild,
        Operation operation,
        CancellationToken cancellationToken
    )
    {
        // A build that could not reach its source has cost nothing, and the network may need a while.
        var took = TimeSpan.FromMilliseconds(operation.EndedAtUnixMs - operation.StartedAtUnixMs);
        var attempts = took < BriefBuild ? OtherAttempts : CopyAttempts;
        var isRepeated =
            operation.Status == OperationStatus.OperationFailed
            && rebuild is { Request.Instance.Engine: DatabaseEngine.OpenGauss, CanceledBy: null }
            && rebuild.DonorFailures + 1 < attempts
            && await agents.InspectAsync(rebuild.Request.Instance, cancellationToken) is { HalfBuilt: true };
        if (!isRepeated)
        {
            return Follow(rebuild, operation, RebuildPhase.Attach);
        }
        var topology = await reader.ProbeAsync(clusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
        return RebuildRules.WorkingPrimary(topology) is null
            ? rebuild with
            {
                Progress = "waiting for a recovery",
            }
            : rebuild with
            {
                DonorFailures = rebuild.DonorFailures + 1,
                Progress = AgentFailures.Clean(operation.Message),
            };
    }

    private async Task<RebuildRecord> StartReplicationAsync(
        string clusterId,
        RebuildRecord rebuild,
        CancellationToken cancellationToken
    )
    {
        var next = await attachment.AdvanceAsync(clusterId, rebuild, cancellationToken);
        return next is { CanceledBy: not null, Goal: null } && next.OwnToFetch == rebuild.OwnToFetch
            ? next.Finish(
                $"{Canceled(next)} The server has the copy but no source, because the cluster has no working primary."
            )
            : next;
    }

    private async Task<RebuildRecord> CleanUpAsync(
        string clusterId,
        RebuildRecord rebuild,
        CancellationToken cancellationToken
    )
    {
        var request = RequestFor(rebuild, Action.Discard, rebuild.Primary);
        if (rebuild.IsSaved && !rebuild.HasFailed())
        {
            var state = await store.States.GetAsync(clusterId, cancellationToken);
            request.Rebuild.DeleteOldData = RebuildTransitions.HasSamePrimary(state, rebuild);
        }
        return Follow(
            rebuild,
            await agents.RunAsync(rebuild.Request.Instance, request, cancellationToken),
            RebuildPhase.Ended
        );
    }

    private async Task<string?> WhyUnsafeAsync(
        string clusterId,
        RebuildRecord rebuild,
        CancellationToken cancellationToken
    )
    {
        if (rebuild.CanceledBy is not null)
        {
            return Canceled(rebuild);
        }
        var topology = await reader.ProbeAsync(clusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
        var reasons = await planning.WhyUnsafeAsync(topology, rebuild.Request.Instance, cancellationToken);
        var state = await store.States.GetAsync(clusterId, cancellationToken);
        return RebuildTransitions.HasSamePrimary(state, rebuild) && topology.Primary?.Key == rebuild.Primary
            ? reasons.FirstOrDefault()
            : PrimaryChanged;
    }
}
