using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("runbook Nonsense more", "more")]
    [InlineData("nonsense", "nonsense")]
    [InlineData("discover", "Required argument")]
    [InlineData("discover db1:port", "'db1:port' is not a valid instance address")]
    [InlineData("discover db1:65536", "a port from 1 to 65535")]
    [InlineData("recover db1 --candidate db2:0", "'db2:0' is not a valid instance address")]
    [InlineData("clusters --api ftp://somewhere", "'ftp://somewhere' is not a valid API URL")]
    [InlineData("clusters --nonsense", "--nonsense")]
    [InlineData("plan shop --failed db1 --takeover db2", "Use only one of --failed and --takeover.")]
    [InlineData("ack shop", "--comment")]
    [InlineData("downtime begin db1 --reason x --for 10", "'10' is not a duration")]
    [InlineData("downtime begin db1 --reason x --for xm", "'xm' is not a duration")]
    [InlineData("topology --at 2026-11-25", "--at needs a cluster.")]
    [InlineData("maintenance begin db1", "--reason")]
    [InlineData("maintenance end db1:x", "'db1:x' is neither an instance address nor a number.")]
    [InlineData("candidates register db1 must", "must")]
    [InlineData("audit db1:0", "'db1:0' is not a valid instance address")]
    [InlineData("audit --page -1", "-1")]
    [InlineData("pool", "Required command")]
    [InlineData("up --listen nowhere", "'nowhere' is not a valid listen address")]
    [InlineData("demo --engine oracle", "oracle")]
    [InlineData("demo --fault fire", "fire")]
    [InlineData("swichover shop", "Did you mean 'switchover'?")]
    [InlineData("site swich dr", "Did you mean 'switch'?")]
    [InlineData("switchover shop --dryrun", "Did you mean '--dry-run'?")]
    public async Task A_command_line_that_makes_no_sense_is_explained_and_ends_with_2(string line, string words)
    {
        var run = await CliRun.OfAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal((ExitCodes.Usage, ""), (run.ExitCode, run.Output));
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
        Assert.Contains("--help", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--help")]
    [InlineData("plan --help")]
    [InlineData("downtime begin --help")]
    public async Task Help_lists_the_exit_codes(string line)
    {
        var run = await CliRun.OfAsync(line.Split(' '));

        Assert.Equal((ExitCodes.Ok, ""), (run.ExitCode, run.Error));
        foreach (
            var code in typeof(ExitCodes)
                .GetFields()
                .Where(field => field.FieldType == typeof(int))
                .Select(field => (int)field.GetValue(null)!)
        )
        {
            Assert.Matches($@"\n +{code}  \w", run.Output);
        }
    }

    [Fact]
    public async Task Help_lists_the_commands_of_the_manuals_tasks_and_points_to_the_rest()
    {
        var help = (await CliRun.OfAsync(["--help"])).Output;
        var listed = help.Split('\n').Select(line => line.Trim().Split(' ')[0]).ToList();
        string[] pages =
        [
            "README.md",
            "docs/getting-started.md",
            "docs/getting-started-postgresql.md",
            "docs/setup.md",
        ];
        var taught = pages
            .SelectMany(page => File.ReadLines(Path.Combine(DocumentedCommandTests.Folder, page)))
            .Select(line => line.Split([' ', '#'], StringSplitOptions.RemoveEmptyEntries))
            .Select(words =>
                words switch
                {
                    ["ham4db", var command, ..] => command,
                    [_, "ham4db", var command, ..] => command,
                    _ => null,
                }
            )
            .OfType<string>()
            .ToList();

        Assert.Contains("drill", taught);
        Assert.Empty(taught.Except(listed));
        Assert.DoesNotContain("move-up", listed);
        Assert.Contains("--help --all", help, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_full_help_lists_every_command_once()
    {
        var help = (await CliRun.OfAsync(["--help", "--all"])).Output;
        var groups = help[
            help.IndexOf("Set up a cluster:", StringComparison.Ordinal)..help.IndexOf(
                "\n\nOptions:",
                StringComparison.Ordinal
            )
        ]
            .Split("\n\n")
            .Select(group => group.Split('\n'))
            .ToDictionary(lines => lines[0], lines => lines[1..].Select(line => line.Trim().Split(' ')[0]).ToList());
        var root = CommandLine.Create(
            new CliEnvironment
            {
                Output = TextWriter.Null,
                Error = TextWriter.Null,
                IsTerminal = false,
                Variable = _ => null,
            }
        );

        Assert.Equal(
            root.Subcommands.Where(c => !c.Hidden).Select(c => c.Name).Order(StringComparer.Ordinal),
            groups.Values.SelectMany(names => names).Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            ["build", "reclone", "takeover"],
            root.Subcommands.Where(c => c.Hidden).Select(c => c.Name).Order(StringComparer.Ordinal)
        );
        Assert.Contains("move-up", groups["Move replicas:"]);
        Assert.Contains("stop-replica", groups["Change one instance:"]);
        Assert.Contains("flush-binary-logs", groups["Only on MySQL and MariaDB:"]);
    }

    [Fact]
    public async Task Alone_it_says_what_needs_attention_and_what_to_type()
    {
        await using var api = await FakeApi.StartAsync(
            "/api/v2/clusters",
            """
            [{"clusterId":"c1","alias":"fine","instances":2,"health":{"state":"healthy","reasons":[]}},
             {"clusterId":"c2","alias":"shop","instances":3,"health":{"state":"down","reasons":[{"description":"The primary is dead.","command":"ham4db runbook DeadMaster"},{"description":"Failover is disabled.","command":"ham4db recoveries enable --cluster c2"}]}}]
            """
        );
        api.Add(
            "/api/v2/recoveries?unacknowledged=true&size=11",
            """
            [{"uid":"r1","failed":"db0:3306","successor":"db1:3306","status":"succeeded","startedAt":"2026-11-25T03:14:00Z","plan":{"kind":"deadPrimary","oldPrimary":"db0:3306","loss":{"verdict":"known"}}}]
            """
        );

        var run = await CliRun.OfAsync(
            [],
            variables: new Dictionary<string, string> { ["HAM4DB_API"] = api.Address.ToString() }
        );

        Assert.Equal((ExitCodes.Ok, ""), (run.ExitCode, run.Error));
        foreach (
            var fact in new[]
            {
                "5 instances",
                "shop: down",
                "ham4db runbook DeadMaster",
                "ham4db recoveries enable --cluster shop",
                "03:14:00Z db0:3306 -> db1:3306",
                "DATA LOST",
                "--help",
            }
        )
        {
            Assert.Contains(fact, run.Output, StringComparison.Ordinal);
        }
        Assert.DoesNotContain("fine", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_api_address_in_the_environment_that_is_none_is_named()
    {
        var run = await CliRun.OfAsync(
            ["clusters"],
            variables: new Dictionary<string, string> { ["HAM4DB_API"] = "not an address" }
        );

        Assert.Equal(ExitCodes.Usage, run.ExitCode);
        Assert.StartsWith("HAM4DB_API: 'not an address'", run.Error, StringComparison.Ordinal);
    }
}
