using System.Text.Json.Nodes;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Infra.Tests;

public sealed class HostFileTests
{
    private const string LogOfFunction = "Function.";

    public static TheoryData<string> Files { get; } = ["host.json", "host.scheduler.json"];

    // What makes recoveries correct may not depend on where they run.
    [Fact]
    public void The_two_files_differ_in_the_provider_only()
    {
        var (local, cloud) = (Read("host.json"), Read("host.scheduler.json"));
        Assert.Equal(
            "azureManaged",
            cloud["extensions"]!["durableTask"]!["storageProvider"]!["type"]!.GetValue<string>()
        );
        foreach (var file in new[] { local, cloud })
        {
            file["extensions"]!["durableTask"]!.AsObject().Remove("storageProvider");
            file["extensions"]!["durableTask"]!.AsObject().Remove("hubName");
        }

        Assert.Equal(local.ToJsonString(), cloud.ToJsonString());
        Assert.Equal(
            "NonRunningStates",
            cloud["extensions"]!["durableTask"]!["overridableExistingInstanceStates"]!.GetValue<string>()
        );
    }

    // The host takes any key, and does nothing with one that it does not know.
    [Theory]
    [MemberData(nameof(Files))]
    public void Keys_are_those_of_the_extensions(string file)
    {
        var extensions = Read(file)["extensions"]!;
        string[] queues =
        [
            "batchSize",
            "newBatchThreshold",
            "maxPollingInterval",
            "visibilityTimeout",
            "maxDequeueCount",
            "messageEncoding",
        ];
        string[] durable = ["hubName", "overridableExistingInstanceStates", "storageProvider"];
        string[] provider =
        [
            "type",
            "connectionStringName",
            "maxQueuePollingInterval",
            "partitionCount",
            "controlQueueVisibilityTimeout",
            "workItemQueueVisibilityTimeout",
        ];
        Assert.Equal([], Keys(extensions["queues"]!).Except(queues));
        Assert.Equal([], Keys(extensions["durableTask"]!).Except(durable));
        Assert.Equal([], Keys(extensions["durableTask"]!["storageProvider"]!).Except(provider));
    }

    // A part is a message that is worked on for as long as a process has it.
    [Theory]
    [MemberData(nameof(Files))]
    public void One_process_can_take_all_parts(string file)
    {
        var queues = Read(file)["extensions"]!["queues"]!;
        var atOnce = queues["batchSize"]!.GetValue<int>() + queues["newBatchThreshold"]!.GetValue<int>();
        Assert.InRange(atOnce, OptionKey.Find(nameof(Ham4DbOptions.ProbeShards))!.Rule.Max, int.MaxValue);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void The_log_has_the_lines_of_functions_that_there_are(string file)
    {
        var levels = Read(file)["logging"]!["logLevel"]!.AsObject();
        Assert.Equal("Warning", levels["default"]!.GetValue<string>());
        // What the app writes arrives as Function.<name>.User; without the end of it the host tells each call.
        var own = levels
            .Select(level => level.Key)
            .Where(key => key.StartsWith(LogOfFunction, StringComparison.Ordinal))
            .ToList();
        Assert.Contains("Function.Probe.User", own);
        Assert.All(own, key => Assert.EndsWith(".User", key, StringComparison.Ordinal));
        Assert.Subset(AppFunctions.Names, own.Select(key => key[LogOfFunction.Length..^".User".Length]).ToHashSet());
    }

    [Fact]
    public void The_project_puts_either_into_the_package_under_the_name_that_the_host_reads()
    {
        var project = Repository.Read("functions", "azure", "Ham4Db.Functions.Azure.csproj");
        Assert.Contains("<None Update=\"host.scheduler.json\" Link=\"host.json\"", project, StringComparison.Ordinal);
        Assert.Contains(
            "-p:DurableTaskScheduler=true",
            Repository.Read("infra", "package.sh"),
            StringComparison.Ordinal
        );
    }

    private static IEnumerable<string> Keys(JsonNode node) => node.AsObject().Select(pair => pair.Key);

    private static JsonObject Read(string name) =>
        JsonNode.Parse(Repository.Read("functions", "azure", name))!.AsObject();
}
