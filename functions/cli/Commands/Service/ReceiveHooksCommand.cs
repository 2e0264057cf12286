using System.CommandLine;
using System.Net.Sockets;
using System.Text.Json;
using Ham4Db.Cli.Hosting;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Events;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Cli.Commands;

/// <summary><c>receive-hooks</c>: runs hooks on this host when a manager elsewhere calls its webhook.</summary>
internal static class ReceiveHooksCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var config = new Option<string>("--config")
        {
            Description = "Configuration file with the hooks and RunProcessHooks.",
            HelpName = "file",
            Required = true,
        };
        var secrets = new Option<string>("--secrets-file")
        {
            Description = "File with the webhook's signing secrets, one per line.",
            HelpName = "file",
            Required = true,
        };
        var listen = ListenOption.Create(
            "Address to listen on. Default: the ListenAddress setting, or 127.0.0.1:3000."
        );
        var command = new Command(
            "receive-hooks",
            "Run hooks on this host for a manager's signed webhooks. Stop with Ctrl-C."
        )
        {
            config,
            secrets,
            listen,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var options = UpCommand
                    .Load(environment, parsed.GetValue(config), parsed.GetValue(listen), data: null)
                    .Options;
                if (!options.RunProcessHooks)
                {
                    throw new CliException(ExitCodes.Configuration, "No hook would run: set RunProcessHooks to true.");
                }

                await using var app = Build(environment, options, ReadSecrets(parsed.GetValue(secrets)!));
                try
                {
                    await app.StartAsync(cancellationToken);
                }
                catch (Exception exception)
                    when (exception is IOException or SocketException or InvalidOperationException)
                {
                    throw StartupErrors.Explain(exception)
                        ?? new CliException(ExitCodes.Configuration, exception.Message, exception);
                }

                await environment.Output.WriteLineAsync(
                    $"Ham4Db receives hooks on {app.Urls.First()}",
                    CancellationToken.None
                );
                await app.WaitForShutdownAsync(cancellationToken);
                return ExitCodes.Ok;
            }
        );
        return command;
    }

    private static WebApplication Build(CliEnvironment environment, Ham4DbOptions options, List<string> secrets)
    {
        WritableFolder.Ensure(options.DataFolder);
        _ = ListenEndpoint.TryParse(options.ListenAddress, out var endpoint);
        try
        {
            return ReceiverHost.Build(options, endpoint, secrets, builder =>
            {
                builder.Services.AddSingleton<IHostLifetime, NoSignals>();
                LogLines.Use(builder.Logging, environment, LogLevel.Information);
            });
        }
        catch (ConfigurationException exception)
        {
            throw new CliException(ExitCodes.Configuration, exception.Message, exception);
        }
        catch (Exception exception) when (exception is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                ExitCodes.DataFolder,
                $"{ReceiverHost.LedgerFile} in {options.DataFolder} cannot be read: {exception.Message}",
                exception
            );
        }
    }

    private static List<string> ReadSecrets(string path)
    {
        try
        {
            var secrets = File.ReadLines(path)
                .Select(line => line.Trim())
                .Where(line => line is not ("" or ['#', ..]))
                .ToList();
            return secrets.Count > 0 && secrets.TrueForAll(secret => WebhookSignature.KeyOf(secret) is not null)
                ? secrets
                : throw new CliException(
                    ExitCodes.Configuration,
                    $"{path} must contain one secret per line: whsec_ and 24 to 64 bytes in base64."
                );
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(
                ExitCodes.Configuration,
                $"--secrets-file cannot be read: {exception.Message}",
                exception
            );
        }
    }
}
