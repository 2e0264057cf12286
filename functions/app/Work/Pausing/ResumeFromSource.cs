using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;

namespace Ham4Db.Functions.Work;

/// <summary>
/// Carries out the first part of <c>ham4db resume --from</c>, which cannot be stored work, because the store may be on
/// the cluster. Every step can be repeated, and the pause ends only once the rest is stored as a change of the setup.
/// </summary>
internal sealed class ResumeFromSource(
    ResumePlanner planner,
    ClusterPauses pauses,
    PausedStore pausedStore,
    Enrollment enrollment,
    SetupAgents agents,
    SetupRequests requests,
    HostJoining joining,
    Discovery discovery,
    AgentTerms terms,
    ProbeRequests probes,
    EngineRegistry engines,
    FleetStore store,
    Audit audit,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // The other managers then have merged what they saw of the members that are about to be forgotten.
    private static readonly TimeSpan TimeToReturn = TimeSpan.FromSeconds(5);

    /// <returns>The change of the setup that makes the copies.</returns>
    /// <exception cref="OperationException">A step has failed, and the cluster is still paused.</exception>
    public async Task<SetupRun> RunAsync(ResumePlan plan, Caller caller)
    {
        try
        {
            return await TakeStepsAsync(plan, caller);
        }
        catch (OperationException)
        {
            if (await FindTwinAsync(plan) is not { } twin)
            {
                throw;
            }

            await EndPauseAsync(plan.Setup.Name);
            return twin;
        }
    }

    /// <summary>Ends the pause of a cluster whose copies are stored, also after a manager has died between the two.</summary>
    public async Task EndPauseAsync(string name)
    {
        var servers = (await enrollment.ReadAsync(CancellationToken.None)).ServersOf(name);
        if (options.Pauses.Find(servers) is not { Source: not null } pause)
        {
            return;
        }

        // Every manager must know of the copies first, or it would open the routers.
        await Task.Delay(pause.HoldsApplications ? Enrollment.Spread : TimeSpan.Zero, time);
        await pauses.EndAsync(servers);
    }

    private async Task<SetupRun> TakeStepsAsync(ResumePlan plan, Caller caller)
    {
        List<InstanceKey> servers = [plan.Source.Key, .. plan.Others.Select(host => host.Key)];
        if (plan.Pause is { } pause)
        {
            await MakePrimaryAsync(plan, servers, pause);
            await UntilAsync(FindStoreProblemAsync);
            await Task.Delay(enrollment.ManagerUrls.Count > 1 ? TimeToReturn : TimeSpan.Zero, time);
            if (await FindTwinAsync(plan) is { } earlier)
            {
                await EndPauseAsync(plan.Setup.Name);
                return earlier;
            }

            if (await ReplanAsync(plan) is { } current)
            {
                return await TakeStepsAsync(current, caller);
            }

            await BeginTermAsync(plan, servers, caller);
        }

        foreach (var host in plan.Dropped)
        {
            await joining.RevokeAsync(host, CancellationToken.None);
        }

        var run = await requests.StartAsync(plan.Setup, caller, CancellationToken.None);
        var message = string.Join(' ', plan.Losses.Prepend($"The cluster is resumed from {plan.Source.Name}."));
        await audit.WriteAsync(ClusterPauses.AuditKind, plan.ClusterId, plan.Source.Key, caller, message);
        await EndPauseAsync(plan.Setup.Name);
        return run;
    }

    // A request goes on after its command was interrupted, so the repeated one runs beside it, perhaps on another manager.
    private async Task<SetupRun?> FindTwinAsync(ResumePlan plan)
    {
        var run = (await enrollment.ReadAsync(CancellationToken.None)).FindCluster(plan.Setup.Name)?.Run;
        var isTwin =
            run is { State: SetupState.Running, Resumption: { } begun }
            && run.Uid != plan.Setup.Existing!.Run.Uid
            && begun.Source == plan.Source.Name
            && begun.PausedAt == plan.Setup.Resumption!.PausedAt;
        return isTwin ? run : null;
    }

    // A manager that was down before the pause has planned from an outdated copy, and has restored outdated accounts.
    private async Task<ResumePlan?> ReplanAsync(ResumePlan plan)
    {
        var planned = plan.Setup.Existing!;
        var stored = (await enrollment.ReadAsync(CancellationToken.None)).FindCluster(planned.Name);
        if (stored is null || (stored.Run.Uid, stored.Accounts) == (planned.Run.Uid, planned.Accounts))
        {
            return null;
        }

        var current = await planner.PlanAsync(
            planned.Name,
            plan.Source.Name,
            plan.Dropped.ConvertAll(host => host.Name),
            arePoweredOff: true,
            CancellationToken.None
        );

        // The operator has confirmed the loss only for the hosts that were named.
        if (!current.Others.TrueForAll(host => plan.Setup.Hosts.Contains(host.Name)))
        {
            throw OperationException.Refused(
                "The cluster has a host that this manager did not know. Repeat the command."
            );
        }

        return current.Setup.Refusals.Count == 0
            ? current
            : throw OperationException.Refused(string.Join('\n', current.Setup.Refusals));
    }

    private async Task MakePrimaryAsync(ResumePlan plan, List<InstanceKey> servers, ClusterPause pause)
    {
        // An earlier attempt has put the store on another server, so the managers must keep it once more.
        if (pause.Source is { } earlier && earlier != plan.Source.Key)
        {
            pause = pause with { Source = null, At = time.GetUtcNow() };
            await pausedStore.MarkAsync(servers, pause);
        }

        pause = await pauses.ChangeAsync(servers, pause);
        await pausedStore.FollowAsync();
        await Task.WhenAll(plan.Others.Select(host => AskAsync(host, SetupStep.SetupStandDown, plan, pause)));
        await AskAsync(plan.Source, SetupStep.SetupTakeOver, plan, pause);
        await pauses.ChangeAsync(servers, pause with { Source = plan.Source.Key });
    }

    private async Task AskAsync(JoinedHost host, SetupStep step, ResumePlan plan, ClusterPause pause)
    {
        var cluster = plan.Setup.Existing!;
        var accounts = ClusterAccounts.Decrypt(cluster.Accounts, enrollment.Keys.Secrets)!;
        var request = SetupAgents.WithAccounts(step, cluster, accounts);
        request.PauseSerial = pause.Serial;
        request.Confirmed = true;
        request.Installs = cluster.Installed.Contains(host.Name);
        if (step == SetupStep.SetupTakeOver)
        {
            request.Restarts = true;
            request.WithStoreOn(cluster, options);
        }
        else
        {
            request.Shared = plan.Shared;
        }

        try
        {
            await agents.ChangeAsync(host, request, CancellationToken.None);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            throw new OperationException(OperationError.Unreachable, exception.Message);
        }
    }

    private Task<string?> FindStoreProblemAsync() =>
        Task.FromResult(enrollment.IsShared ? null : "The managers' store is not back. See the service's log.");

    private async Task BeginTermAsync(ResumePlan plan, List<InstanceKey> servers, Caller caller)
    {
        var key = plan.Source.Key;
        await UntilAsync(() => AdmitAsync(plan.ClusterId, key));
        var state = await store.States.GetAsync(plan.ClusterId, CancellationToken.None);
        await terms.ReadAsync(plan.ClusterId, servers, AgentTerms.WriteTimeout);
        var epoch = await CallClusterEntity.CallAsync<long>(
            store,
            caller.Client,
            plan.ClusterId,
            ClusterOperations.BeginAgain,
            new BeginAgain(key, state.Epoch, terms.EpochOf(plan.ClusterId)),
            CancellationToken.None
        );
        if (epoch == 0)
        {
            throw SetupAttempt.NotYet("Another request has changed the cluster. Try again.");
        }

        // A manager that has not returned to the store learns the term from the agents.
        state = await store.States.GetAsync(plan.ClusterId, CancellationToken.None);
        await Task.WhenAll(await terms.SaveAsync(plan.ClusterId, state, servers, AgentTerms.WriteTimeout));
        await UntilAsync(() => ForgetOthersAsync(plan.ClusterId, key, epoch));
    }

    private async Task<string?> AdmitAsync(string clusterId, InstanceKey key)
    {
        var probe = await engines.For(key).ProbeAsync(key, ProbeTimeouts.Patient, CancellationToken.None);
        if (probe.Snapshot is not { } snapshot)
        {
            return probe.Failure!.Message;
        }

        var member = new ClusterMember { Snapshot = snapshot, LastChecked = time.GetUtcNow() };
        await discovery.ExpectAsync(clusterId, member, _ => true, CancellationToken.None);
        return null;
    }

    /// <returns>Null once the monitor has written the source alone, and without its past.</returns>
    private async Task<string?> ForgetOthersAsync(string clusterId, InstanceKey key, long epoch)
    {
        var others = (await store.Directory.GetAsync(CancellationToken.None))
            .Of(clusterId)
            .Where(entry => entry.Key != key);
        foreach (var entry in others.ToList())
        {
            await store.Directory.RemoveAsync(entry, CancellationToken.None);
        }

        var members = await store.Members.ListAsync(clusterId, CancellationToken.None);
        foreach (var left in members.Where(member => member.Key != key))
        {
            await store.Members.RemoveAsync(clusterId, left.Key, CancellationToken.None);
        }

        probes.Want(key);
        return members is [{ IsLastCheckValid: true, LostAtRestart: "" } only] && only.ProbedAfterEpoch >= epoch
            ? null
            : $"No manager has probed {key} as the new primary. See the service's log.";
    }

    private async Task UntilAsync(Func<Task<string?>> attempt)
    {
        var started = time.GetTimestamp();
        while (await attempt() is { } problem)
        {
            if (time.GetElapsedTime(started) > Patience)
            {
                throw SetupAttempt.NotYet(problem);
            }

            await Task.Delay(Poll, time);
        }
    }
}
