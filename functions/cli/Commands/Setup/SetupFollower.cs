using System.Text.Json;
using System.Text.Json.Serialization;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Records;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>Plans, starts and follows one change of a cluster's setup.</summary>
internal sealed class SetupFollower(
    CommandRun run,
    string name,
    SetupAction action,
    IReadOnlyList<string> hosts,
    string? whenTooFew = null
)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500);

    // An older manager rejects a property that it does not know.
    private static readonly JsonSerializerOptions WithoutNulls = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>The data of the hosts that are added may be replaced.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>The hosts that are added restore a backup.</summary>
    public bool FromBackup { get; init; }

    public static string PathOf(string name) => ApiClient.Path("v2", "setups", name);

    /// <exception cref="CliException">It was refused, or has failed.</exception>
    public async Task<SetupView> RunAsync(bool isDryRun, CancellationToken cancellationToken, bool waits = true)
    {
        var body = JsonSerializer.Serialize(
            new
            {
                action = $"{action}".ToLowerInvariant(),
                hosts,
                whenTooFew,
                confirm = IsConfirmed,
                fromBackup = FromBackup ? true : (bool?)null,
            },
            WithoutNulls
        );
        var answer = await run.PostAsync(
            PathOf(name) + (isDryRun ? "?dryRun=true" : ""),
            body,
            "Checking the hosts and their ports",
            cancellationToken
        );
        var view = answer.Read<SetupView>();
        var follows = !isDryRun && waits;
        Print(follows ? [] : view.Steps.Select((step, index) => $"{index + 1}. {step}"));
        if (follows)
        {
            answer = await FollowAsync(answer, cancellationToken);
            view = answer.Read<SetupView>();
        }

        Print(view.Notes);
        await run.ShowAsync(answer, _ => { });
        if (view.Refusals.Count > 0)
        {
            throw new CliException(ExitCodes.Refused, string.Join('\n', view.Refusals));
        }

        if (view.State == SetupState.Failed)
        {
            throw new CliException(
                ExitCodes.Failed,
                $"{view.Message}\nCorrect that, and run the command again to continue."
            );
        }

        return view;
    }

    // Commands and paths are copied from the terminal, so lines are not wrapped.
    public void Print(params IEnumerable<string> lines)
    {
        foreach (var line in run.AsJson ? [] : lines)
        {
            run.Environment.Output.WriteLine(SafeText.Clean(line));
        }
    }

    private async Task<ApiAnswer> FollowAsync(ApiAnswer answer, CancellationToken cancellationToken)
    {
        const int PollsBeforeRemark = 20;
        var view = answer.Read<SetupView>();
        var shown = view.Completed;
        var remark = "";
        for (var polls = 1; ; polls++)
        {
            for (; shown <= view.Completed && shown < view.Steps.Count; shown++)
            {
                Print($"[{shown + 1}/{view.Steps.Count}] {view.Steps[shown]}");
                polls = 1;
            }

            if (view.State != SetupState.Running)
            {
                return answer;
            }

            // Most steps wait for a moment, and saying why would only alarm.
            if (polls > PollsBeforeRemark && view.Message.Length > 0 && view.Message != remark)
            {
                remark = view.Message;
                Print($"  {remark}");
            }

            answer = await run.PollAsync(PathOf(name), Poll, cancellationToken);
            view = answer.Read<SetupView>();
        }
    }
}
