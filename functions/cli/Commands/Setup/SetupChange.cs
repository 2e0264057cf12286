using System.Text.Json;
using System.Text.Json.Serialization;
using Ham4Db.Cli.Client;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Records;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>Plans, starts and follows one change of a cluster's setup.</summary>
internal sealed class SetupChange(
    CommandRun run,
    string name,
    SetupAction action,
    IReadOnlyList<string> hosts,
    string? whenTooFew = null
)
{
    // Most steps wait for a moment, and saying why would only alarm.
    private static readonly TimeSpan RemarkDelay = TimeSpan.FromSeconds(10);

    // An older manager rejects a property that it does not know.
    private static readonly JsonSerializerOptions WithoutNulls = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>The data of the hosts that are added may be replaced.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>The hosts that are added restore a backup.</summary>
    public bool FromBackup { get; init; }

    /// <summary>The hosts that are added keep their data.</summary>
    public bool Attaches { get; init; }

    /// <summary>The change ends before a rolling restart.</summary>
    public bool NoSwitchover { get; init; }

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
                attach = Attaches ? true : (bool?)null,
                noSwitchover = NoSwitchover ? true : (bool?)null,
            },
            WithoutNulls
        );
        var answer = await run.PostAsync(
            PathOf(name) + (isDryRun ? "?dryRun=true" : ""),
            body,
            "Checking the hosts and their ports",
            cancellationToken
        );
        return await ReportAsync(run, name, answer, follows: !isDryRun && waits, earlierSteps: 0, cancellationToken);
    }

    /// <summary>Prints a change that was planned or started, and follows it to its end if asked to.</summary>
    /// <remarks>The numbers of its steps begin after <paramref name="earlierSteps"/>, which the command has printed.</remarks>
    /// <exception cref="CliException">It was refused, or has failed.</exception>
    public static async Task<SetupView> ReportAsync(
        CommandRun run,
        string name,
        ApiAnswer answer,
        bool follows,
        int earlierSteps,
        CancellationToken cancellationToken
    )
    {
        var view = answer.Read<SetupView>();
        run.Print(follows ? [] : view.Steps.Select((step, index) => $"{index + 1}. {step}"));
        if (follows)
        {
            var follower = new WorkFollower(run, PathOf(name))
            {
                SkippedSteps = view.Completed,
                RemarkDelay = RemarkDelay,
            };
            answer = await follower.FollowAsync<SetupView>(
                answer,
                now => ProgressOf(now, earlierSteps),
                cancellationToken
            );
            view = answer.Read<SetupView>();
        }

        run.Print(view.Notes);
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

    private static WorkProgress ProgressOf(SetupView view, int earlierSteps) =>
        new(
            view.State == SetupState.Running,
            view.Message.Length > 0 ? $"  {view.Message}" : "",
            view.Steps.Take(view.Completed + 1)
                .Select((step, index) => $"[{earlierSteps + index + 1}/{earlierSteps + view.Steps.Count}] {step}")
        );
}
