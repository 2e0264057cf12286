using Ham4Db.Cli.Client;
using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Cli.Commands;

/// <summary>Plans, starts and follows one rebuild.</summary>
internal sealed class RebuildRun(CommandRun run, string path, string body)
{
    public async Task PlanAsync(bool isDryRun, CancellationToken cancellationToken)
    {
        var answer = await run.Api.PostAsync(path + "?dryRun=true", body, cancellationToken);
        var plan = answer.Read<RebuildAnswerModel>().Plan;
        if (isDryRun || plan.Refusals.Count > 0)
        {
            await run.ShowAsync(answer, _ => { });
        }
        run.Print(plan.Steps.Select((step, index) => $"{index + 1}. {step}"));
        if (plan.Commands.Count > 0)
        {
            run.Print(plan.Commands.Prepend($"# Check the paths, and run this as a script on {plan.Instance.Host}:"));
        }
        if (plan.Refusals.Count > 0)
        {
            throw new CliException(ExitCodes.Refused, string.Join(' ', plan.Refusals));
        }
        if (isDryRun && plan.NeedsConfirmation)
        {
            run.Print($"{plan.Instance} holds data, so this needs --confirm.");
        }
    }

    public async Task StartAsync(bool waits, CancellationToken cancellationToken)
    {
        var started = await run.Api.PostAsync(path, body, cancellationToken);
        var answer = started.Part(started.Json.GetProperty("rebuild"));
        var uid = answer.Read<RebuildModel>().Uid;
        run.Print($"Started {uid}. It continues without this command; see 'ham4db rebuilds'.");
        if (waits)
        {
            var follower = new WorkFollower(run, path) { Listed = (uid, "rebuild") };
            answer = await follower.FollowAsync<RebuildModel>(
                answer,
                now => new(now.Phase != RebuildPhase.Ended, now.Status),
                cancellationToken
            );
        }

        var rebuild = answer.Read<RebuildModel>();
        run.Print(waits ? [rebuild.Status] : []);
        run.Print(rebuild.Notes);
        await run.ShowAsync(answer, _ => { });
        if (rebuild.Error.Length > 0)
        {
            throw new CliException(ExitCodes.Failed, rebuild.Error);
        }
    }
}
