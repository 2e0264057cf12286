using System.CommandLine;
using System.Text.Json;
using Ham4Db.Cli.Commands.Setup;
using Ham4Db.Cli.Hosting;
using Ham4Db.Cli.Rendering;
using Ham4Db.Functions.Configuration;
using Ham4Db.Storage;

namespace Ham4Db.Cli.Commands;

/// <summary><c>storage copy</c>: takes the tables from a data folder to a database that managers share, and back.</summary>
internal static class StorageCommand
{
    private const string Places =
        "a data directory, or a URL such as mysql://user:password@host:3306/ham4db. ${NAME} expands to an environment variable.";

    public static Command Create(CliEnvironment environment) =>
        new("storage", "Move the store between a data directory and a shared database.")
        {
            Copy(environment),
            ShareCommand.Create(environment),
        };

    private static Command Copy(CliEnvironment environment)
    {
        var from = new Option<string>("--from")
        {
            Description = $"The source: {Places}",
            HelpName = "place",
            Required = true,
        };
        var to = new Option<string>("--to")
        {
            Description = $"The destination, which must be empty: {Places}",
            HelpName = "place",
            Required = true,
        };
        var json = new Option<bool>("--json") { Description = "Print the number of rows of each table as JSON." };
        var command = new Command(
            "copy",
            "Copy all tables and compare them. Stop all managers first. Run it again to resume."
        )
        {
            from,
            to,
            json,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var (source, target) = (
                    Expand(environment, parsed.GetValue(from)!),
                    Expand(environment, parsed.GetValue(to)!)
                );
                await using var first = StorePlace.Open(source, isSource: true);
                await using var second = StorePlace.Open(target, isSource: false);
                await CopyAsync(environment, first, second, parsed.GetValue(json), cancellationToken);
                return ExitCodes.Ok;
            }
        );
        return command;
    }

    private static async Task CopyAsync(
        CliEnvironment environment,
        StorePlace source,
        StorePlace target,
        bool asJson,
        CancellationToken cancellationToken
    )
    {
        var screen = asJson
            ? new Screen(environment.Error, isTerminal: false, environment.Variable)
            : new Screen(environment);
        CopyResult result;
        try
        {
            if (await StoreCopy.IsUnfinishedAsync(source.Store, cancellationToken))
            {
                throw new CliException(
                    ExitCodes.Refused,
                    $"The store in {source.Name} is an incomplete copy. Nothing was changed."
                );
            }
            result = await screen.BusyAsync($"Copying from {source.Name} to {target.Name}", remarks =>
                new StoreCopy(
                    source.Store,
                    target.Store,
                    source.Name,
                    new CopyRemarks(remarks, environment.Time)
                ).RunAsync(cancellationToken)
            );
        }
        catch (StoreUnavailableException exception)
        {
            throw new CliException(
                ExitCodes.DataFolder,
                $"{exception.Message} The copy is incomplete; run the command again to resume.",
                exception
            );
        }

        if (result.Outcome == CopyOutcome.TargetIsNotEmpty)
        {
            throw new CliException(
                ExitCodes.Refused,
                $"There are tables in {target.Name} already. Nothing was changed; choose an empty destination."
            );
        }
        if (result.Outcome == CopyOutcome.ChangedMeanwhile)
        {
            throw new CliException(
                ExitCodes.Failed,
                "The store changed during the copy. Stop its managers and run the command again."
            );
        }
        if (asJson)
        {
            await environment.Output.WriteLineAsync(
                JsonSerializer.Serialize(new { rows = result.Rows.Values.Sum(), tables = result.Rows }),
                CancellationToken.None
            );
        }
        else
        {
            screen.Line(
                SafeText.Markup(
                    $"Copied and compared {result.Rows.Values.Sum()} rows of {result.Rows.Count} tables. {target.Advice}"
                )
            );
        }
    }

    private static string Expand(CliEnvironment environment, string place)
    {
        var unset = new List<string>();
        var text = new VariableExpansion(environment.Variable).Expand(place, unset);
        return unset.Count == 0
            ? text
            : throw new CliException(ExitCodes.Usage, $"The environment variable {unset[0]} is not set.");
    }
}
