using Ham4Db.Cli.Client;
using Ham4Db.Cli.Commands;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.OldNames;

/// <summary><c>ham4db -c command …</c>: commands by the names, with the options and with the output of orchestrator's client script.</summary>
internal static class OldCommandLine
{
    /// <summary>Runs one command.</summary>
    /// <exception cref="CliException">It makes no sense, or failed.</exception>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> args,
        CliEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        var options = OldOptions.Parse(args);
        var api = FindApi(options, environment);
        switch (options["c"])
        {
            case "help":
                foreach (var name in OldCommands.Names.Concat(["help", "which-api"]).Order(StringComparer.Ordinal))
                {
                    await environment.Output.WriteLineAsync(name, CancellationToken.None);
                }
                return ExitCodes.Ok;
            case "which-api":
                await environment.Output.WriteLineAsync($"{api[0]}api", CancellationToken.None);
                return ExitCodes.Ok;
        }

        var command = OldCommands.Find(options);
        var credentials = Credentials(options, environment);
        var own = FindGiven(options, environment) is null ? ClientSettings.Find(environment) : null;
        using var client = own?.Connect(credentials) ?? new ApiClient(api, credentials);
        var answer = await client.ChangeAsync("api/" + command.Path, cancellationToken);
        IEnumerable<string> lines = options["c"] == "api" ? [answer.Text] : command.Print(OldResult.Of(answer.Json));
        foreach (var line in lines)
        {
            await environment.Output.WriteLineAsync(SafeText.Clean(line, keepLines: true), CancellationToken.None);
        }
        return ExitCodes.Ok;
    }

    private static string? FindGiven(OldOptions options, CliEnvironment environment) =>
        Array.Find([options["U"], environment.Variable("HAM4DB_API"), environment.Variable("ORCHESTRATOR_API")], text =>
            !string.IsNullOrWhiteSpace(text)
        );

    private static IReadOnlyList<Uri> FindApi(OldOptions options, CliEnvironment environment)
    {
        var text = FindGiven(options, environment) ?? ClientCommand.DefaultApi;
        // Several were given to find the leader among them; here the first that answers will do.
        return ApiClient.ParseAddresses(text)
            ?? throw new CliException(
                ExitCodes.Usage,
                $"'{text}' is not the address of an API; write one such as {ClientCommand.DefaultApi}."
            );
    }

    private static ApiCredentials Credentials(OldOptions options, CliEnvironment environment)
    {
        if (options["b"] is { Length: > 0 } given && given.Split(':', 2) is [var user, var secret])
        {
            return ApiCredentials.Basic(user, secret);
        }
        return environment.Variable("ORCHESTRATOR_AUTH_USER") is { Length: > 0 } name
            ? ApiCredentials.Basic(name, environment.Variable("ORCHESTRATOR_AUTH_PASSWORD") ?? "")
            : ApiCredentials.Find(user: null, passwordFile: null, tokenFile: null, environment);
    }
}
