using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>The steps that configure, add or remove one server.</summary>
internal sealed class HostSteps(
    Enrollment enrollment,
    SetupAgents agents,
    ManagedMembers members,
    ClusterSteps clusters,
    HostSurvey survey,
    HostNames hostNames,
    HostJoining joining,
    RebuildPlanning planning,
    Instances instances,
    EngineRegistry engines,
    FleetStore store
)
{
    private const string CopyInstead = "If it cannot follow the primary, use --confirm instead of --attach.";

    public async Task InstallAsync(SetupAttempt attempt)
    {
        var cluster = attempt.Cluster;
        var request = new SetupRequest { Step = SetupStep.SetupConfigure, Restarts = true };
        if (cluster.Run.Steps.Any(step => step.Kind == SetupTaskKind.Copy && step.Host == attempt.Step.Host))
        {
            var primary = await members.FindPrimaryAsync(cluster, attempt.Cancellation);
            var answer = await agents.AskAsync(primary, new() { Step = SetupStep.SetupSurvey }, attempt.Cancellation);
            request = SetupAgents.WithAccounts(
                cluster.Run.Attaches ? SetupStep.SetupKeepData : SetupStep.SetupAwaitCopy,
                cluster,
                ClusterAccounts.Decrypt(cluster.Accounts, enrollment.Keys.Secrets)!
            );
            request.Shared = answer.Shared
                ?? throw SetupAttempt.NotYet($"The settings of {primary.Name} cannot be read.");
            request.Confirmed = cluster.Run.IsConfirmed;
            (request.SourceHost, request.SourcePort) = (primary.Name, primary.Port);
            request.Restarts = cluster.Run.Attaches;
        }

        request.Installs = true;
        await agents.ChangeAsync(attempt.Host, request, attempt.Cancellation);
    }

    public async Task ConfigureAsync(SetupAttempt attempt)
    {
        var answers = await survey.AskAsync(attempt.Hosts, attempt.Cancellation);
        var sourceNames = await survey.FindSourceNamesAsync(answers, attempt.Cancellation);

        // Until a replica is repointed, discovery would take its source's address for another server.
        foreach (var (address, name) in sourceNames)
        {
            await hostNames.RememberAsync(address, name, attempt.Cancellation);
        }

        var request = new SetupRequest
        {
            Step = SetupStep.SetupConfigure,
            Installs = attempt.Cluster.Installed.Contains(attempt.Step.Host),
            Restarts = HostSurvey.RestartsFirst(answers[attempt.Step.Host]),
            KeepsName = HostSurvey.KeepsNames(answers.Values),
            SourceNames = { sourceNames },
        };
        await agents.ChangeAsync(attempt.Host, request, attempt.Cancellation);
    }

    /// <returns>The progress of the copy; null once the server replicates.</returns>
    public async Task<string?> CopyAsync(SetupAttempt attempt)
    {
        var key = attempt.Host.Key;
        var attaches = attempt.Cluster.Run.Attaches;
        var topology = await clusters.ProbeAsync(attempt);
        var state = await store.States.GetAsync(topology.ClusterId, attempt.Cancellation);
        switch (state.Rebuilds.FirstOrDefault(rebuild => rebuild.Uid == attempt.Uid))
        {
            case { Phase: RebuildPhase.Ended, Error: "" }:
                return null;
            case { Phase: RebuildPhase.Ended } failed:
                throw OperationException.Refused(
                    attaches ? $"{key} was not attached: {failed.Error}" : $"The copy to {key} failed: {failed.Error}"
                );
            case { } running:
                return DescribeProgress(running);
        }

        var request = attaches ? await RequestAttachmentAsync(attempt) : await RequestCopyAsync(attempt);
        var (plan, record) = await planning.PlanAsync(topology.ClusterId, request, attempt.Cancellation);
        if (plan.Refusals.Count > 0)
        {
            string[] advice = attaches ? [CopyInstead] : [];
            throw SetupAttempt.NotYet(string.Join(' ', plan.Refusals.Concat(advice)));
        }

        // The cluster's monitor starts the rebuild's orchestration.
        record = record with { Uid = attempt.Uid, Actor = attempt.Caller.Actor };
        var isOpen = await CallClusterEntity.CallAsync<bool>(
            store,
            attempt.Caller.Client,
            topology.ClusterId,
            ClusterOperations.OpenRebuild,
            record,
            attempt.Cancellation
        );
        return isOpen
            ? DescribeProgress(record)
            : throw SetupAttempt.NotYet($"A recovery is running, or another rebuild uses {key}.");
    }

    public async Task LeaveAsync(SetupAttempt attempt)
    {
        var host = attempt.Host;
        var topology = await members.ProbeAsync(attempt.Cluster.Hosts, attempt.Cancellation);
        if (topology?.Members.GetValueOrDefault(host.Key) is { } member && host.RemovedAt is null)
        {
            if (RebuildRules.WhyNeeded(topology, host.Key).FirstOrDefault() is { } reason)
            {
                throw OperationException.Refused(reason);
            }

            // It would otherwise keep acknowledging commits. One that is down loses its account in the next steps.
            if (member is { IsLastCheckValid: true, Snapshot.Replication.IsDetached: false })
            {
                await clusters.OperateAsync(attempt, "detach-replica", host.Key);
            }

            if (member is { IsLastCheckValid: true, Snapshot.Replication: { UsesWal: true } channel })
            {
                await DropSlotAsync(attempt, channel.Source.Host.TrimStart('/'));
            }
        }

        await joining.RevokeAsync(host, attempt.Cancellation);
        if (await store.Directory.FindAsync(host.Key, attempt.Cancellation) is not null)
        {
            await instances.ForgetAsync(host.Key, attempt.Caller, attempt.Cancellation);
        }
    }

    private static string DescribeProgress(RebuildRecord rebuild)
    {
        var activity = rebuild.Phase switch
        {
            RebuildPhase.Copy => "Copying",
            RebuildPhase.Export => "Saving the server's own transactions",
            RebuildPhase.Install => "Restarting the server",
            RebuildPhase.Attach => "Attaching the server",
            _ => "Cleaning up",
        };
        return rebuild.Progress.Length > 0 ? $"{activity}: {rebuild.Progress}" : $"{activity}.";
    }

    // Waiting would not make diverged data fit, and would keep the operator from starting a copy.
    private async Task<RebuildRequest> RequestAttachmentAsync(SetupAttempt attempt)
    {
        var key = attempt.Host.Key;
        var server = (await engines.For(key).ProbeAsync(key, ProbeTimeouts.Patient, attempt.Cancellation)).Snapshot;
        var primary = RebuildRules.WorkingPrimary(await clusters.ProbeAsync(attempt));
        var reason =
            server is null || primary is null
                ? null
                : RebuildRules.WhyNotAttach(server, primary.Snapshot).FirstOrDefault();
        return reason is null
            ? new(key, RebuildMode.Attach)
            : throw OperationException.Refused($"{reason} {CopyInstead}");
    }

    // The rebuild is confirmed for a server without data, and any time may have passed since that was checked.
    private async Task<RebuildRequest> RequestCopyAsync(SetupAttempt attempt)
    {
        var (key, run) = (attempt.Host.Key, attempt.Cluster.Run);
        var request = new RebuildRequest(key, RebuildMode.Add, IsConfirmed: true, FromBackup: run.FromBackup);

        // The operator has given this data up, and it may be too damaged for the server to answer.
        if (run.Resumption is not null)
        {
            return request;
        }

        var answer = await agents.ChangeAsync(
            attempt.Host,
            new() { Step = SetupStep.SetupSurvey },
            attempt.Cancellation
        );
        return answer.HoldsData && !run.IsConfirmed
            ? throw OperationException.Refused($"{key} holds data now, so it was not replaced.")
            : request;
    }

    // The slot would retain WAL on the source until its disk is full.
    private async Task DropSlotAsync(SetupAttempt attempt, string sourceName)
    {
        var source = attempt.Hosts.FirstOrDefault(host =>
            host.Name.Equals(sourceName, StringComparison.OrdinalIgnoreCase)
        );
        if (source is null || !await agents.IsHeardAsync(attempt.Host, attempt.Cancellation))
        {
            return;
        }

        var answer = await agents.AskAsync(attempt.Host, new() { Step = SetupStep.SetupSurvey }, attempt.Cancellation);
        var request = new SetupRequest { Step = SetupStep.SetupDropSlot, Slot = answer.Slot };
        if (
            answer.Slot.Length > 0
            && await agents.AskAsync(source, request, attempt.Cancellation) is { Problems: [var problem, ..] }
        )
        {
            throw SetupAttempt.NotYet(SetupAgents.Describe(source, problem));
        }
    }
}
