using System.CommandLine;
using System.CommandLine.Parsing;
using Ham4Db.Cli.Help;
using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

/// <summary>The help of each command, and the manual's reference that is made from it.</summary>
public sealed class HelpTests
{
    private readonly RootCommand _root = CommandLine.Create(CliEnvironment.OfProcess());

    private IEnumerable<Command> Commands => CommandReference.Below(_root);

    [Fact]
    public void Every_command_has_an_example_and_every_example_is_valid()
    {
        var examples = Commands.SelectMany(CommandExamples.Of).Distinct();
        var parsed = examples.ToDictionary(line => line, line => _root.Parse(line["ham4db ".Length..]));

        // An unknown option would be taken for an argument.
        var invalid = parsed.Where(one =>
            one.Value.Errors.Count > 0
            || one.Value.Tokens.Any(token => token is { Type: TokenType.Argument, Value: ['-', ..] })
        );
        var shown = parsed.Values.Select(result => result.CommandResult.Command);
        Assert.Empty(invalid.Select(one => one.Key));
        Assert.Empty(Commands.Where(command => command.Action is not null).Except(shown).Select(CommandHelp.PathOf));
    }

    [Fact]
    public void Every_note_belongs_to_a_command() =>
        Assert.Empty(CommandNotes.Paths.Except(Commands.Select(CommandHelp.PathOf)));

    [Theory]
    [InlineData("takeover", "Use 'ham4db switchover' instead.")]
    [InlineData("takeover", "--auto")]
    [InlineData("recover", "This can lose data.")]
    [InlineData("site promote", "This can lose data.")]
    [InlineData("analysis", "use 'ham4db status'")]
    [InlineData("downtime", "Examples:\n  ham4db downtime begin db3")]
    [InlineData("relocate", "Examples:\n  ham4db relocate db3 --below db2 --dry-run\n")]
    public async Task A_commands_help_has_its_options_notes_and_examples(string command, string text)
    {
        var run = await CliRun.OfAsync([.. command.Split(' '), "--help"]);

        Assert.Equal((ExitCodes.Ok, ""), (run.ExitCode, run.Error));
        Assert.Contains(text, run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mistyped_cluster_gets_a_suggestion()
    {
        await using var api = await FakeApi.StartAsync(
            "/api/v2/clusters/shpo",
            """{"detail":"Unable to determine cluster name. clusterHint=shpo"}""",
            404
        );
        api.Add("/api/v2/clusters", """[{"clusterId":"c1","alias":"blog"},{"clusterId":"c2","alias":"shop"}]""");

        var run = await CliRun.AskAsync(api.Address, "topology", "shpo");

        Assert.Equal(
            (ExitCodes.NotFound, "No cluster is named 'shpo'. Did you mean 'shop'?\n"),
            (run.ExitCode, run.Error)
        );
    }

    [Theory]
    [InlineData("shop-bd2:3306", " Did you mean 'shop-db2:3306'?")]
    [InlineData("shop-db2:3307", " Did you mean 'shop-db2:3306'?")]
    [InlineData("elsewhere:3306", "")]
    public async Task A_mistyped_server_gets_a_suggestion(string address, string advice)
    {
        var error = $"Cannot read instance: {address}: it is not known. Discover it first.";
        await using var api = await FakeApi.StartAsync(
            $"/api/end-downtime/{address.Replace(':', '/')}",
            $$"""{"Code":"ERROR","Message":"{{error}}"}""",
            500
        );
        api.Add("/api/v2/instances", $"[{Samples.Instance("shop-db2", "replica")}]");

        var run = await CliRun.AskAsync(api.Address, "downtime", "end", address);

        Assert.Equal((ExitCodes.NotFound, $"{error}{advice}\n"), (run.ExitCode, run.Error));
    }

    [Theory]
    [InlineData("downtime", "postgreSql", "db2/5432")]
    [InlineData("downtime", "mariaDb", "db2/3306")]
    [InlineData("maintenance", "postgreSql", "db2/5432")]
    [InlineData("maintenance", "mariaDb", "db2/3306")]
    public async Task Only_a_PostgreSQL_host_gets_its_known_port(string command, string flavor, string address)
    {
        var known = Samples.Instance("db2", "replica").Replace("3306", "5432").Replace("mariaDb", flavor);
        await using var api = await FakeApi.StartAsync("/api/v2/instances/db2", known);

        await CliRun.AskAsync(api.Address, command, "end", "db2");

        Assert.Equal(["/api/v2/instances/db2", $"/api/end-{command}/{address}"], api.Asked);
    }

    [Fact]
    public async Task A_mistyped_finding_gets_a_suggestion()
    {
        var run = await CliRun.OfAsync(["runbook", "DeadPrimery"]);

        Assert.Contains("Did you mean 'DeadPrimary'?", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_manuals_reference_is_current()
    {
        var file = Path.Combine(DocumentedCommandTests.Folder, "docs", "commands.md");
        var page = File.ReadAllText(file);
        var expected =
            page[..page.IndexOf(CommandReference.Mark, StringComparison.Ordinal)] + CommandReference.Write(_root);
        if (Environment.GetEnvironmentVariable("HAM4DB_UPDATE_REFERENCE") == "1")
        {
            File.WriteAllText(file, expected);
        }

        Assert.Equal(expected, File.ReadAllText(file));
    }
}
