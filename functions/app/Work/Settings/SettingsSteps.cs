namespace Ham4Db.Functions.Work;

/// <summary>The steps of a change of settings. They stop and start servers only through the cluster's own work.</summary>
internal sealed class SettingsSteps(
    Enrollment enrollment,
    HostChoices choices,
    WorkRestart restarts,
    RestartChecks checks,
    TopologyOperations operations
)
{
    /// <returns>What a long step is doing; null once the step is done.</returns>
    public async Task<string?> RunAsync(WorkStep<SettingsChange> work)
    {
        var change = work.Work;
        var step = change.Steps[change.Completed];
        var stored = await enrollment.ReadSharedAsync(work.Cancellation);
        var hosts = step.Hosts.Select(stored.FindHost).OfType<JoinedHost>().ToList();
        switch (step.Kind)
        {
            case SettingsStepKind.Apply or SettingsStepKind.RollBack:
                foreach (var host in hosts)
                {
                    var settings = step.Kind == SettingsStepKind.Apply ? change.Wanted : change.Former;
                    await choices.ApplyAsync(host, settings, work.Cancellation);
                }

                return null;
            case SettingsStepKind.RestartInPlace:
                await RestartInPlaceAsync(work, hosts[0]);
                return null;
            default:
                return await restarts.RunAsync(
                    WorkRestart.UidOf(change.Uid, change.Completed),
                    change.ClusterId,
                    () =>
                        step.Kind == SettingsStepKind.Start
                            ? PlanStartAsync(work, hosts)
                            : PlanRestartAsync(work, hosts),
                    work.Caller,
                    work.Cancellation
                );
        }
    }

    // The hooks of a rolling restart patch hosts, which this change has not asked for.
    private async Task<RollingRestart> PlanRestartAsync(WorkStep<SettingsChange> work, List<JoinedHost> hosts)
    {
        foreach (var host in hosts)
        {
            if (await checks.FindStartProblemAsync(host.Key, work.Cancellation) is { } problem)
            {
                throw OperationException.Invalid(problem);
            }
        }

        var whole = await checks.PlanAsync(work.Work.ClusterId, work.Caller.Actor, work.Cancellation);
        var steps = whole.Steps.Where(step =>
            step.Action != RestartAction.Hook && hosts.Exists(host => host.Key == step.Instance)
        );
        return whole with { Steps = [.. steps, new(RestartAction.Check, whole.Primary)] };
    }

    private async Task<RollingRestart> PlanStartAsync(WorkStep<SettingsChange> work, List<JoinedHost> hosts)
    {
        var topology = (await checks.ProbeAsync(work.Work.ClusterId, work.Cancellation)).Topology;
        var primary = topology.Primary is { IsLastCheckValid: true } working
            ? working.Key
            : throw OperationException.Refused("The cluster has no reachable primary.");
        RestartAction[] turn = [RestartAction.Start, RestartAction.Resume];
        var steps = hosts
            .Where(host => topology.Members.GetValueOrDefault(host.Key) is { IsLastCheckValid: false })
            .SelectMany(_ => turn, (host, action) => new RestartStep(action, host.Key));
        return new()
        {
            ClusterId = topology.ClusterId,
            Uid = work.Work.Uid,
            Actor = work.Caller.Actor,
            Primary = primary,
            Steps = [.. steps, new(RestartAction.Check, primary)],
        };
    }

    // The server itself tells whether an earlier attempt has restarted it.
    private async Task RestartInPlaceAsync(WorkStep<SettingsChange> work, JoinedHost host)
    {
        var topology = (await checks.ProbeAsync(work.Work.ClusterId, work.Cancellation)).Topology;
        if (topology.Primary is { } primary && primary.Key != host.Key)
        {
            throw OperationException.Refused($"The primary has changed from {host.Key} to {primary.Key}.");
        }

        if (topology.Primary is not { IsLastCheckValid: true })
        {
            throw SetupAttempt.NotYet($"{host.Key} has not started again yet.");
        }

        var answers = await choices.PreviewAsync([host], work.Work.Wanted, work.Cancellation);
        if (!answers[host.Name].Previews.Any(preview => preview.LowersStandbyLimit))
        {
            return;
        }

        if (await checks.FindStartProblemAsync(host.Key, work.Cancellation) is { } problem)
        {
            throw OperationException.Refused(problem);
        }

        var forced = new Dictionary<string, string> { ["force"] = "true" };
        var request = await operations.RequestAsync("restart", host.Key, target: null, "", forced, work.Cancellation);
        var record = await operations.RunAsync(request, work.Caller, work.Cancellation);
        throw SetupAttempt.NotYet(string.Join(' ', record.Errors.DefaultIfEmpty($"{host.Key} has restarted.")));
    }
}
