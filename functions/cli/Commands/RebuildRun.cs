using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Core.Rebuilding;

namespace Ham4Db.Cli.Commands;

/// <summary>Plans, starts and follows one rebuild.</summary>
internal sealed class RebuildRun(CommandRun run, string path, string body)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500);

    public async Task PlanAsync(bool isDryRun, CancellationToken cancellationToken)
    {
        var answer = await run.Api.PostAsync(path + "?dryRun=true", body, cancellationToken);
        var plan = answer.Read<RebuildAnswerModel>().Plan;
        if (isDryRun || plan.Refusals.Count > 0)
        {
            await run.ShowAsync(answer, _ => { });
        }
        Print(plan.Steps.Select((step, index) => $"{index + 1}. {step}"));
        if (plan.Commands.Count > 0)
        {
            Print(plan.Commands.Prepend($"# Check the paths, and run this as a script on {plan.Instance.Host}:"));
        }
        if (plan.Refusals.Count > 0)
        {
            throw new CliException(ExitCodes.Refused, string.Join(' ', plan.Refusals));
        }
        if (isDryRun && plan.NeedsConfirmation)
        {
            Print($"{plan.Instance} holds data, so this needs --confirm.");
        }
    }

    public async Task StartAsync(bool waits, CancellationToken cancellationToken)
    {
        var answer = await run.Api.PostAsync(path, body, cancellationToken);
        var rebuild = answer.Read<RebuildAnswerModel>().Rebuild!;
        var json = answer.Json.GetProperty("rebuild");
        Print($"Started {rebuild.Uid}. It continues without this command; see 'ham4db rebuilds'.");
        var shown = "";
        while (waits && rebuild.Phase != RebuildPhase.Ended)
        {
            answer = await run.PollAsync(path, Poll, cancellationToken);
            var all = answer.Read<List<RebuildModel>>();
            rebuild = all.Find(listed => listed.Uid == rebuild.Uid)
                ?? throw new CliException(ExitCodes.NotFound, "The rebuild is no longer listed. See 'ham4db audit'.");
            json = answer.Json[all.IndexOf(rebuild)];
            Print(rebuild.Status == shown ? [] : [rebuild.Status]);
            shown = rebuild.Status;
        }
        Print(rebuild.Notes);
        await run.ShowAsync(answer with { Text = json.GetRawText() }, _ => { });
        if (rebuild.Error.Length > 0)
        {
            throw new CliException(ExitCodes.Failed, rebuild.Error);
        }
    }

    // Commands and paths are copied from the terminal, so lines are not wrapped.
    private void Print(params IEnumerable<string> lines)
    {
        foreach (var line in run.AsJson ? [] : lines)
        {
            run.Environment.Output.WriteLine(SafeText.Clean(line));
        }
    }
}
