using System.Diagnostics;
using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Commands;

/// <summary>How far long work has come.</summary>
/// <param name="IsRunning">It has not ended.</param>
/// <param name="Remark">What it is doing or waiting for; empty for nothing.</param>
/// <param name="Steps">A line for each step that has begun.</param>
internal sealed record WorkProgress(bool IsRunning, string Remark, params IEnumerable<string> Steps);

/// <summary>Prints the progress of a job, a setup, a rolling restart or a rebuild until it has ended.</summary>
/// <param name="run">The command.</param>
/// <param name="path">The resource that shows the work.</param>
internal sealed class WorkFollower(CommandRun run, string path)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestInterruption = TimeSpan.FromMinutes(1);

    /// <summary>The ID of the work and the word for it, if the resource is a list.</summary>
    public (string Uid, string Noun)? Listed { get; init; }

    /// <summary>The number of steps that are not printed, because they ended before the command began.</summary>
    public int SkippedSteps { get; init; }

    /// <summary>How long a step runs before its remarks are printed.</summary>
    public TimeSpan RemarkDelay { get; init; }

    /// <param name="answer">The work as it was last read.</param>
    /// <param name="describe">Interprets the work.</param>
    /// <param name="cancellationToken">Ends the command, but not the work.</param>
    /// <returns>The work after its end.</returns>
    public async Task<ApiAnswer> FollowAsync<T>(
        ApiAnswer answer,
        Func<T, WorkProgress> describe,
        CancellationToken cancellationToken
    )
    {
        var shown = SkippedSteps;
        var remark = "";
        var step = Stopwatch.StartNew();
        while (true)
        {
            var progress = describe(answer.Read<T>());
            List<string> begun = [.. progress.Steps];
            if (begun.Count > shown)
            {
                run.Print(begun.Skip(shown));
                step.Restart();
            }

            // A step that is repeated is printed again.
            shown = begun.Count;
            if (!progress.IsRunning)
            {
                return answer;
            }

            if (progress.Remark != remark && step.Elapsed >= RemarkDelay)
            {
                remark = progress.Remark;
                run.Print(remark.Length > 0 ? [remark] : []);
            }

            answer = Select(await PollAsync(cancellationToken));
        }
    }

    private ApiAnswer Select(ApiAnswer answer)
    {
        if (Listed is not var (uid, noun))
        {
            return answer;
        }

        foreach (var work in answer.Json.EnumerateArray())
        {
            if (work.GetProperty("uid").GetString() == uid)
            {
                return answer.Part(work);
            }
        }

        throw new CliException(ExitCodes.NotFound, $"The {noun} is no longer listed. See 'ham4db audit'.");
    }

    // The work continues while its change of the primary stops a store on the same cluster, or while the manager restarts.
    private async Task<ApiAnswer> PollAsync(CancellationToken cancellationToken)
    {
        var interruption = Stopwatch.StartNew();
        while (true)
        {
            await Task.Delay(PollInterval, cancellationToken);
            try
            {
                return await run.Api.GetAsync(path, cancellationToken);
            }
            catch (CliException failure)
                when (failure.ExitCode is not (ExitCodes.Unauthorized or ExitCodes.Usage)
                    && interruption.Elapsed < LongestInterruption
                )
            {
                // The last failure is reported.
            }
        }
    }
}
