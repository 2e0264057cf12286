using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>maintenance</c>: instances that somebody works on are left out of the analysis.</summary>
internal static class MaintenanceCommand
{
    public static Command Create(CliEnvironment environment) =>
        ClientCommand.Create(
            "maintenance",
            "Show, begin or end maintenance, which excludes an instance from analysis.",
            environment,
            [Begin(environment), End(environment)],
            async (run, cancellationToken) =>
                await run.ShowAsync(await run.Api.GetAsync(ApiClient.Path("maintenance"), cancellationToken), answer =>
                    RowsView.Show(
                        run.Screen,
                        "No instances are under maintenance.",
                        ["Number", "Instance", "Since (UTC)", "Owner", "Reason"],
                        answer
                            .Read<List<MaintenanceModel>>()
                            .Select(m =>
                                (string?[])
                                    [
                                        m.MaintenanceId.ToString(CultureInfo.InvariantCulture),
                                        m.Key.ToString(),
                                        m.BeginTimestamp,
                                        m.Owner,
                                        m.Reason,
                                    ]
                            )
                    )
                )
        );

    private static Command Begin(CliEnvironment environment)
    {
        var instance = AddressArgument.Create("The instance.");
        var reason = new Option<string>("--reason") { Description = "Why.", Required = true };
        var owner = new Option<string>("--owner")
        {
            Description = "Who. Default: the user.",
            DefaultValueFactory = _ => Environment.UserName,
        };
        return ClientCommand.Create(
            "begin",
            "Begin maintenance. It expires after MaintenanceExpireMinutes.",
            environment,
            [instance, reason, owner],
            async (run, cancellationToken) =>
            {
                var address = run.Parsed.GetRequiredValue(instance);
                var path = ApiClient.Path([
                    "begin-maintenance",
                    .. address.Parts,
                    run.Parsed.GetRequiredValue(owner),
                    run.Parsed.GetRequiredValue(reason),
                ]);
                await run.ShowAsync(await run.Api.ChangeAsync(path, cancellationToken), _ =>
                    run.Screen.Line(SafeText.Markup($"{address} is under maintenance."))
                );
            }
        );
    }

    private static Command End(CliEnvironment environment)
    {
        var what = TextArgument.Create("instance|number", "The instance, or the maintenance number.");
        what.Validators.Add(result =>
        {
            if (Path(result.GetValueOrDefault<string>()) is null)
            {
                result.AddError($"'{result.GetValueOrDefault<string>()}' is neither an instance address nor a number.");
            }
        });
        return ClientCommand.Create("end", "End maintenance.", environment, [what], async (run, cancellationToken) =>
        {
            var given = run.Parsed.GetRequiredValue(what);
            var complete = IsNumber(given)
                ? given
                : await OmittedPorts.CompleteAsync(given, run.Api, cancellationToken);
            var answer = await run.Api.ChangeAsync(Path(complete)!, cancellationToken);
            await run.ShowAsync(answer, done => run.Screen.Line(SafeText.Markup(done.Message)));
        });
    }

    private static bool IsNumber([NotNullWhen(true)] string? text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static string? Path(string? text)
    {
        if (IsNumber(text))
        {
            return ApiClient.Path("end-maintenance", text);
        }
        return AddressArgument.Read(text) is { } address ? ApiClient.Path(["end-maintenance", .. address.Parts]) : null;
    }
}
