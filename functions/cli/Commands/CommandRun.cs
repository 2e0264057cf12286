using System.CommandLine;
using System.Diagnostics;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary>One run of a command that asks the API.</summary>
/// <param name="Parsed">Its arguments.</param>
/// <param name="Environment">Where it runs.</param>
/// <param name="Api">The API.</param>
/// <param name="Screen">For people.</param>
/// <param name="AsJson">For machines: the API's answer is printed as it is.</param>
internal sealed record CommandRun(
    ParseResult Parsed,
    CliEnvironment Environment,
    ApiClient Api,
    Screen Screen,
    bool AsJson
)
{
    private static readonly TimeSpan LongestInterruption = TimeSpan.FromMinutes(1);

    /// <summary>Asks for a change that may take its time.</summary>
    public Task<ApiAnswer> ChangeAsync(string path, string remark, CancellationToken cancellationToken) =>
        AsJson
            ? Api.ChangeAsync(path, cancellationToken)
            : Screen.SpinAsync(remark, () => Api.ChangeAsync(path, cancellationToken));

    /// <summary>Posts a change that may take its time.</summary>
    public Task<ApiAnswer> PostAsync(string path, string json, string remark, CancellationToken cancellationToken) =>
        AsJson
            ? Api.PostAsync(path, json, cancellationToken)
            : Screen.SpinAsync(remark, () => Api.PostAsync(path, json, cancellationToken));

    /// <summary>
    /// Waits, and reads the progress of long work. That work continues while its change of the primary stops a store on the
    /// same cluster, or while the manager restarts.
    /// </summary>
    public async Task<ApiAnswer> PollAsync(string path, TimeSpan interval, CancellationToken cancellationToken)
    {
        var interruption = Stopwatch.StartNew();
        while (true)
        {
            await Task.Delay(interval, cancellationToken);
            try
            {
                return await Api.GetAsync(path, cancellationToken);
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

    /// <summary>Reads a list of /api/v2 that only supplements the output.</summary>
    public async Task<List<T>> ReadOptionalAsync<T>(string resource, CancellationToken cancellationToken)
    {
        try
        {
            return await Api.ReadAsync<List<T>>(ApiClient.Path("v2", resource), cancellationToken);
        }
        catch (CliException exception) when (exception.ExitCode != ExitCodes.Unreachable)
        {
            // An older service has no such route, and a caller who is limited to some clusters may not read it.
            return [];
        }
    }

    /// <summary>Shows an answer: as it is with <c>--json</c>, else as <paramref name="show"/> does.</summary>
    public async Task ShowAsync(ApiAnswer answer, Action<ApiAnswer> show)
    {
        if (AsJson)
        {
            await Environment.Output.WriteLineAsync(answer.Text);
        }
        else
        {
            show(answer);
        }
    }
}
