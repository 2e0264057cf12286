using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary>What all commands that ask the API have in common.</summary>
internal static class ClientCommand
{
    public const string DefaultApi = "http://127.0.0.1:3000";

    /// <summary>Makes a command of its symbols and of what it does.</summary>
    public static Command Create(
        string name,
        string description,
        CliEnvironment environment,
        IEnumerable<Symbol> symbols,
        Func<CommandRun, CancellationToken, Task> run
    )
    {
        var command = new Command(name, description);
        foreach (var symbol in symbols)
        {
            Add(command, symbol);
        }
        Enable(command, environment, run);
        return command;
    }

    /// <summary>Gives a command the options of all, and something to do.</summary>
    public static void Enable(
        Command command,
        CliEnvironment environment,
        Func<CommandRun, CancellationToken, Task> run
    )
    {
        var api = ApiOption();
        var json = new Option<bool>("--json") { Description = "Print the API's JSON response." };
        var user = new Option<string>("--user")
        {
            Description =
                $"User name. Default: {ApiCredentials.UserVariable}. The password is read from --password-file or {ApiCredentials.PasswordVariable}.",
            HelpName = "name",
        };
        var passwordFile = new Option<string>("--password-file")
        {
            Description = "File with the user's password.",
            HelpName = "file",
        };
        var tokenFile = new Option<string>("--token-file")
        {
            Description =
                $"File with a bearer token to use instead of a password. Default: the token in {ApiCredentials.TokenVariable}.",
            HelpName = "file",
        };
        foreach (var option in (Option[])[api, json, user, passwordFile, tokenFile])
        {
            command.Add(option);
        }
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var credentials = ApiCredentials.Find(
                    parsed.GetValue(user),
                    parsed.GetValue(passwordFile),
                    parsed.GetValue(tokenFile),
                    environment
                );
                using var client = Connect(parsed.GetValue(api), credentials, environment);
                var complete = await OmittedPorts.AddAsync(parsed, client, cancellationToken);
                var one = new CommandRun(complete, environment, client, new Screen(environment), parsed.GetValue(json));
                try
                {
                    await run(one, cancellationToken);
                    return ExitCodes.Ok;
                }
                catch (CliException exception) when (UnknownCluster.FindName(exception) is { } name)
                {
                    throw await UnknownCluster.ExplainAsync(one, name, cancellationToken);
                }
                catch (CliException exception) when (UnknownServer.FindAddress(exception) is { } address)
                {
                    var suggestion = await UnknownServer.SuggestAsync(one, address, cancellationToken);
                    throw new CliException(exception.ExitCode, $"{exception.Message} {suggestion}".TrimEnd());
                }
            }
        );
    }

    private static Option<string> ApiOption()
    {
        var option = new Option<string>("--api")
        {
            Description =
                $"Manager URL, or several separated by spaces; the first reachable one is used. Default: HAM4DB_API, or {DefaultApi}.",
            HelpName = "url",
        };
        option.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<string>() is { } text && ApiClient.ParseAddresses(text) is null)
            {
                result.AddError(NoAddress("--api", text));
            }
        });
        return option;
    }

    private static ApiClient Connect(string? given, ApiCredentials credentials, CliEnvironment environment)
    {
        var text = given ?? environment.Variable("HAM4DB_API") ?? "";
        if (text.Length == 0)
        {
            return ClientSettings.Find(environment)?.Connect(credentials)
                ?? new(ApiClient.ParseAddress(DefaultApi)!, credentials);
        }

        var addresses = ApiClient.ParseAddresses(text)
            ?? throw new CliException(ExitCodes.Usage, NoAddress("HAM4DB_API", text));
        return new(addresses, credentials);
    }

    private static string NoAddress(string place, string text) =>
        $"{place}: '{text}' is not a valid API URL; use one such as {DefaultApi}.";

    private static void Add(Command command, Symbol symbol)
    {
        switch (symbol)
        {
            case Argument argument:
                command.Add(argument);
                break;
            case Option option:
                command.Add(option);
                break;
            case Command inner:
                command.Add(inner);
                break;
        }
    }
}
