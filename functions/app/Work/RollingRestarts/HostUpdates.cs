using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Work;

/// <summary>Has the agents run their hosts' update commands in a rolling restart.</summary>
internal sealed class HostUpdates(SetupAgents agents, Ham4DbOptions options, TimeProvider time)
{
    private const uint FirstRevision = 3;

    // An agent is silent while its host reboots, or its own package is upgraded. Until then, its error would mislead.
    private static readonly TimeSpan UsualSilence = TimeSpan.FromMinutes(3);

    /// <summary>Adds an update before each start of a plan.</summary>
    /// <exception cref="OperationException">A host could not run it.</exception>
    public async Task<RollingRestart> AddAsync(RollingRestart plan, bool reboots, CancellationToken cancellationToken)
    {
        foreach (var key in plan.Steps.Select(step => step.Instance).Distinct())
        {
            var (awaited, _) = await AskAsync(key, new() { Step = SetupStep.SetupCheckUpdate }, cancellationToken);
            if (awaited.Length > 0)
            {
                throw OperationException.Refused(awaited);
            }
        }

        var steps = plan.Steps.SelectMany<RestartStep, RestartStep>(step =>
            step.Action == RestartAction.Start
                ? [new(RestartAction.Hook, step.Instance) { Updates = true, Reboots = reboots }, step]
                : [step]
        );
        return plan with { Steps = [.. steps] };
    }

    /// <summary>The host runs its command once for each restart, however often this is repeated.</summary>
    /// <exception cref="OperationException">The command has failed.</exception>
    public Task RunAsync(RestartRun run)
    {
        var heardAt = time.GetTimestamp();
        return run.RepeatAsync(async () =>
        {
            var request = new SetupRequest
            {
                Step = SetupStep.SetupUpdateHost,
                UpdateId = run.Restart.Uid,
                Reboots = run.Step.Reboots,
            };
            await run.EnsureInChargeAsync();
            var (awaited, isSilent) = await AskAsync(run.Step.Instance, request, run.Cancellation);
            heardAt = isSilent ? heardAt : time.GetTimestamp();
            if (isSilent && time.GetElapsedTime(heardAt) < UsualSilence)
            {
                awaited = "The agent does not respond, which is usual during a reboot or an upgrade.";
            }

            return awaited.Length == 0 ? null : $"{run.Step.Instance.Host}: {AgentFailures.Clean(awaited)}";
        });
    }

    private async Task<(string Awaited, bool IsSilent)> AskAsync(
        InstanceKey key,
        SetupRequest request,
        CancellationToken cancellationToken
    )
    {
        if (options.Stored.FindHost(key.Host) is not { RemovedAt: null } host || host.Port != key.Port)
        {
            throw OperationException.Refused(
                $"{key.Host} has not joined, so its agent cannot update it. Use RollingRestartProcesses instead."
            );
        }

        SetupAnswer answer;
        try
        {
            answer = await agents.AskAsync(host, request, cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return (exception.Message, IsSilent: true);
        }

        if (answer.Revision < FirstRevision)
        {
            throw OperationException.Refused(
                $"The agent of {host.Name} is too old for this. Upgrade ham4db-agent there."
            );
        }

        return answer.Problems is [var problem, ..]
            ? throw OperationException.Refused(SetupAgents.Describe(host, problem))
            : (answer.Awaited, IsSilent: false);
    }
}
