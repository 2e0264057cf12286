using System.Text.Json.Nodes;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Functions.Tests.Agents;

/// <summary>What is wrong with an agent becomes a finding of its cluster.</summary>
public sealed class OwnPartsTests
{
    [Theory]
    [InlineData("identityProblem", "\"It has another server.\"", "It has another server.")]
    [InlineData("certificateExpiresAt", "\"2030-01-02T00:00:00Z\"", "valid only until 2030-01-02")]
    [InlineData("isDiskFull", "true", "cannot write to its state directory")]
    [InlineData("isWatchdogBroken", "true", "cannot use its hardware watchdog")]
    [InlineData("lease", """{"unreached":["10.0.1.2:3306"]}""", "Open 10.0.1.2:15001")]
    public async Task An_agent_reports_it(string member, string value, string expected)
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await AddClusterAsync(host);
        var parts = host.Service<OwnParts>();
        Assert.Empty(await CheckAsync(host, parts));

        await BeatAsync(host, keys[0], body => body[member] = JsonNode.Parse(value));

        Assert.Contains(expected, Assert.Single(await CheckAsync(host, parts)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_agent_with_another_server_gets_no_lease_and_does_not_replace_the_real_one()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await AddClusterAsync(host);

        var answer = await BeatAsync(host, keys[0], body =>
        {
            body["nodeName"] = "copy";
            body["lease"] = new JsonObject();
            body["identityProblem"] = "It has another server.";
        });

        var listed = await host.GetAsync("/api/v2/agents/10.0.1.1:15000");
        Assert.Equal("notPrimary", answer.Raw.GetProperty("lease").GetProperty("verdict").GetString());
        Assert.Equal("db1", listed.Raw.GetProperty("nodeName").GetString());
        Assert.Contains("It has another server.", listed.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lost_agent_is_a_finding_unless_its_server_is_down_too()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await AddClusterAsync(host);
        await host.KillAsync(keys[2]);
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var parts = ActivatorUtilities.CreateInstance<OwnParts>(host.Services, time);

        time.Advance(TimeSpan.FromMinutes(2));

        var lost = await CheckAsync(host, parts);
        Assert.Equal(2, lost.Count);
        Assert.StartsWith("The agent of 10.0.1.1:3306 sends no heartbeats.", lost[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_forgotten_agent_stays_a_finding_where_its_vote_is_needed()
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await host.AddClusterAsync("10.0.1.", alias: "shop");
        var clusterId = (await host.Store.Directory.GetAsync(ApiHost.Cancellation)).First().ClusterId;
        var plain = await host.Service<TopologyReader>().ReadAsync(clusterId, ApiHost.Cancellation);
        var members = plain.Members.Values.Select(member => member with { IsUnderElections = true });
        var elected = new ClusterTopology(clusterId, members)
        {
            Desired = new() { Members = [new() { Key = keys[1] }] },
        };
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var parts = ActivatorUtilities.CreateInstance<OwnParts>(host.Services, time);
        Assert.Empty(parts.Check(elected));

        time.Advance(TimeSpan.FromMinutes(3));

        Assert.Empty(parts.Check(plain));
        Assert.Equal(keys[1], Assert.Single(parts.Check(elected)).Instance);
    }

    [Theory]
    [InlineData(SetupState.Running, "Ham4Db is still resuming from db1: Copy. The routers hold applications back.")]
    [InlineData(SetupState.Failed, "Resuming from db1 has failed: The disk is full.")]
    [InlineData(SetupState.Succeeded, "")]
    public async Task An_unfinished_resumption_is_a_finding(SetupState state, string expected)
    {
        await using var host = await ApiHost.StartAsync();
        var keys = await AddClusterAsync(host);
        var run = new SetupRun
        {
            Uid = "one",
            Action = SetupAction.Add,
            State = state,
            Message = "The disk is full.",
            Steps = [new(SetupTaskKind.Copy, "db2", "Copy.")],
            Resumption = new("db1", HoldsApplications: true, Acknowledgers: 1, DateTimeOffset.UnixEpoch),
        };
        var cluster = new ManagedCluster
        {
            Name = "shop",
            Hosts = [keys[0].Host],
            Run = run,
        };
        var options = new Ham4DbOptions { Stored = new([], [cluster], _ => null, "", "") };

        var findings = await CheckAsync(host, ActivatorUtilities.CreateInstance<OwnParts>(host.Services, options));

        Assert.Equal(expected, string.Concat(findings));
    }

    private static async Task<IReadOnlyList<InstanceKey>> AddClusterAsync(ApiHost host)
    {
        var keys = await host.AddClusterAsync("10.0.1.", alias: "shop");
        foreach (var key in keys)
        {
            await BeatAsync(host, key, _ => { });
        }

        return keys;
    }

    private static Task<ApiReply> BeatAsync(ApiHost host, InstanceKey key, Action<JsonObject> change) =>
        host.BeatAsync(body =>
        {
            (body["engine"], body["address"], body["port"]) = ("mysql", key.Host, key.Port);
            change(body);
        });

    private static async Task<List<string>> CheckAsync(ApiHost host, OwnParts parts)
    {
        var directory = await host.Store.Directory.GetAsync(ApiHost.Cancellation);
        var topology = await host.Service<TopologyReader>()
            .ReadAsync(directory.First().ClusterId, ApiHost.Cancellation);
        return [.. parts.Check(topology).Select(line => line.Description)];
    }
}
