using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>alias</c>: calls a cluster something.</summary>
internal static class AliasCommand
{
    public static Command Create(CliEnvironment environment)
    {
        var cluster = ClusterArgument.Create("The cluster.");
        var alias = new Argument<string>("alias")
        {
            Description = "The new alias. Omit it to restore the detected alias.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return ClientCommand.Create(
            "alias",
            "Set or remove a cluster's alias.",
            environment,
            [cluster, alias],
            async (run, cancellationToken) =>
            {
                var (name, text) = (run.Parsed.GetRequiredValue(cluster), run.Parsed.GetValue(alias) ?? "");
                await run.ShowAsync(
                    await run.Api.ChangeAsync(
                        $"{ApiClient.Path("set-cluster-alias", name)}?alias={Uri.EscapeDataString(text)}",
                        cancellationToken
                    ),
                    _ =>
                        run.Screen.Line(
                            SafeText.Markup(
                                text.Length > 0
                                    ? $"{name} is called {text}."
                                    : $"The manual alias of {name} was removed."
                            )
                        )
                );
            }
        );
    }
}
