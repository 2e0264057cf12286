using System.Text.Json;
using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Tests;

/// <summary>What the native client runs itself, and how it reads a response.</summary>
public sealed class QuickCommandTests
{
    [Theory]
    [InlineData("status", true)]
    [InlineData("check shop --strict --json", true)]
    [InlineData("topology shop --at 2026-11-25T03:15:00Z", true)]
    [InlineData("recoveries 1f33aa68", true)]
    [InlineData("", false)]
    [InlineData("up", false)]
    [InlineData("status --help", false)]
    [InlineData("status shop blog", false)]
    [InlineData("status -c topology", false)]
    [InlineData("recoveries disable", false)]
    [InlineData("agents forget db1:15000", false)]
    [InlineData("topology --snapshot fleet.json", false)]
    [InlineData("topology --snapshot=fleet.json", false)]
    [InlineData("analysis shop --snapshot fleet.json", false)]
    public void Only_a_correct_command_that_reads_from_a_manager_is_quick(string line, bool isQuick)
    {
        var args = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        Assert.Equal(isQuick, QuickCommands.Parse(args, CliEnvironment.OfProcess()) is not null);
    }

    [Fact]
    public void A_field_that_an_older_manager_lacks_keeps_its_default()
    {
        var clusters = JsonSerializer.Deserialize(
            """[{"clusterId":"a"}]""",
            ApiJson.Options.GetTypeInfo<List<ClusterModel>>()
        );

        var cluster = Assert.Single(clusters!);
        Assert.Equal(("", HealthModel.Unknown), (cluster.Name, cluster.Health));
        Assert.Empty(cluster.Findings);
    }
}
