using System.Text.Json.Nodes;
using Ham4Db.Functions.Configuration;
using Microsoft.Extensions.Configuration;

namespace Ham4Db.Infra.Tests;

/// <summary>The settings that <c>func start</c> begins with.</summary>
public sealed class LocalSettingsTests
{
    private const string Own = "Ham4Db__";

    [Fact]
    public void The_app_starts_with_the_sample_and_has_what_a_failover_and_a_rejoin_need()
    {
        var values = JsonNode.Parse(Repository.Read("local.settings.sample.json"))!["Values"]!
            .AsObject()
            .ToDictionary(item => item.Key, item => item.Value!.GetValue<string>());
        Assert.Equal("dotnet-isolated", values["FUNCTIONS_WORKER_RUNTIME"]);
        Assert.Equal("UseDevelopmentStorage=true", values["AzureWebJobsStorage"]);
        using var folder = new TemporaryFolder();
        var settings = values
            .Where(item => item.Key.StartsWith(Own, StringComparison.Ordinal))
            .ToDictionary(item => $"Ham4Db:{item.Key[Own.Length..]}", item => (string?)item.Value);
        // What its reader fills in.
        foreach (var password in settings.Where(item => item.Value!.Length == 0).Select(item => item.Key).ToList())
        {
            settings[password] = "filled-in";
        }
        settings["Ham4Db:DataFolder"] = Path.Combine(folder.Path, "data");

        var loaded = new OptionsLoader(_ => null, folder.Path, folder.Path).Load(
            settings: new ConfigurationBuilder().AddInMemoryCollection(settings).Build()
        );

        Assert.Equal(
            [],
            loaded.Notes.Where(note => note.Level is not ConfigurationNoteLevel.Information).Select(note => $"{note}")
        );
        var options = loaded.Options;
        Assert.Equal(("filled-in", "filled-in"), (options.MySQLTopologyPassword, options.MySQLReplicationPassword));
        Assert.NotEmpty(options.MySQLTopologyUser);
        Assert.NotEmpty(options.MySQLReplicationUser);
        Assert.NotEmpty(options.DiscoverySeeds);
        Assert.NotEmpty(options.DiscoveryAllowedHosts);
        Assert.NotEmpty(options.RecoverMasterClusterFilters);
    }
}
