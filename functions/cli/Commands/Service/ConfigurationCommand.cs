using System.CommandLine;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Cli.Commands;

/// <summary><c>configuration</c>: what is in force in a running service, what of its files is not, and reading them again.</summary>
internal static class ConfigurationCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var file = new Option<string>("--check")
        {
            Description = "Validate this file without starting. Exit code 6: it would not start.",
            HelpName = "file",
        };
        var command = new Command("configuration", "Show the running configuration, and settings that have no effect.")
        {
            Reload(environment),
            file,
        };
        ClientCommand.Enable(command, environment, async (run, cancellationToken) =>
        {
            if (run.Parsed.GetValue(file) is { } path)
            {
                await CheckAsync(path, run);
            }
            else
            {
                await run.ShowAsync(
                    await run.Api.GetAsync(ApiClient.Path("v2", "configuration"), cancellationToken),
                    answer => Show(run.Screen, answer.Read<ConfigurationModel>())
                );
            }
        });
        return command;
    }

    private static Command Reload(CliEnvironment environment)
    {
        var file = new Option<string>("--config")
        {
            Description = "An extra file on the manager's host that overrides the others until the next start.",
            HelpName = "file",
        };
        return ClientCommand.Create(
            "reload",
            "Reload the configuration files, and show which settings changed and which need a restart.",
            environment,
            [file],
            async (run, cancellationToken) =>
            {
                var path = ApiClient.Path("reload-configuration");
                if (run.Parsed.GetValue(file) is { Length: > 0 } further)
                {
                    path += "?config=" + Uri.EscapeDataString(Path.GetFullPath(further));
                }
                await run.ShowAsync(await run.Api.ChangeAsync(path, cancellationToken), answer =>
                    run.Screen.Line(
                        SafeText.Markup(
                            $"{answer.Message} Changes to environment variables (ham4db.env) need a restart."
                        )
                    )
                );
            }
        );
    }

    private static async Task CheckAsync(string file, CommandRun run)
    {
        var notes = ConfigurationCheck.Run(file, run.Environment);
        if (run.AsJson)
        {
            await run.Environment.Output.WriteLineAsync(JsonSerializer.Serialize(new { notes }, V2Json.Options));
        }
        else
        {
            foreach (var note in notes)
            {
                Show(run.Screen, new ConfigurationNoteModel(note.Level.ToString(), note.Place, note.Key, note.Text));
            }
        }
        var errors = notes.Count(note => note.Level == ConfigurationNoteLevel.Error);
        if (errors > 0)
        {
            throw new CliException(
                ExitCodes.Configuration,
                $"The service would not start: the configuration has {errors} {(errors == 1 ? "error" : "errors")}."
            );
        }
        if (!run.AsJson)
        {
            run.Screen.Line("The configuration has no errors.");
        }
    }

    private static void Show(Screen screen, ConfigurationModel configuration)
    {
        foreach (var (key, value) in configuration.Keys.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            screen.Line(SafeText.Markup($"{key} = {value}"));
        }
        if (configuration.Notes.Count > 0)
        {
            screen.Line();
        }
        foreach (var note in configuration.Notes)
        {
            Show(screen, note);
        }
    }

    private static void Show(Screen screen, ConfigurationNoteModel note)
    {
        var text = note.Place.Length > 0 ? $"{note.Place}: {note.Text}" : note.Text;
        // The API writes words in its own letter case.
        screen.Line(
            note.Level.ToUpperInvariant() switch
            {
                "ERROR" => SafeText.Markup("Error: " + text, "red"),
                "WARNING" => SafeText.Markup("Warning: " + text, "yellow"),
                _ => SafeText.Markup(text),
            }
        );
    }
}
