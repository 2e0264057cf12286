using System.Collections.Immutable;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Hosting;
using Ham4Db.Functions.Monitoring;
using Microsoft.Azure.Functions.Worker.Core.FunctionMetadata;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Infra.Tests;

/// <summary>What the worker tells the Functions host when it starts.</summary>
public sealed class FunctionsStartTests
{
    // The host shows only lines that begin so before it has found the functions, and cuts a text into lines.
    [Fact]
    public void A_wrong_configuration_is_told_in_one_line_that_is_shown_at_once()
    {
        using var error = new StringWriter();
        Assert.Null(
            StartConfiguration.Load(Settings(("ProbeShards", "99"), ("RecoveryPeriodBlockSeconds", "soon")), error)
        );
        var line = Assert.Single(error.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.StartsWith("LanguageWorkerConsoleLogThe configuration has 2 errors: ", line, StringComparison.Ordinal);
        Assert.Contains("ProbeShards is \"99\"", line, StringComparison.Ordinal);
        Assert.Contains("RecoveryPeriodBlockSeconds is \"soon\"", line, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_key_is_told_and_the_rest_counts()
    {
        using var error = new StringWriter();
        Assert.Equal(
            3,
            StartConfiguration.Load(Settings(("ProbeShardz", "2"), ("ProbeShards", "3")), error)!.Options.ProbeShards
        );
        Assert.Contains(
            "LanguageWorkerConsoleLogWarning: setting Ham4Db__ProbeShardz",
            error.ToString(),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(1, false, new[] { "Api", "Probe" })]
    [InlineData(2, false, new[] { "Api", "Probe", "ProbeShard" })]
    [InlineData(2, true, new[] { "Api" })]
    public async Task The_host_gets_only_the_functions_that_it_must_trigger(
        int parts,
        bool isEmbedded,
        string[] expected
    )
    {
        Assert.Contains(nameof(ProbeShard), AppFunctions.Names);
        var services = new ServiceCollection();
        services.AddSingleton(new Ham4DbOptions { ProbeShards = parts });
        services.AddSingleton<IFunctionMetadataProvider, ThreeFunctions>();
        NeededFunctions.Register(services, isEmbedded);
        await using var provider = services.BuildServiceProvider();
        var functions = await provider.GetRequiredService<IFunctionMetadataProvider>().GetFunctionMetadataAsync("");
        Assert.Equal(expected, functions.Select(function => function.Name));
    }

    [Theory]
    [InlineData("yes", "must be true or false")]
    [InlineData("true", "needs a store that all instances share")]
    public void An_embedded_manager_refuses_unusable_settings(string value, string expected)
    {
        using var error = new StringWriter();
        var settings = Settings();
        settings[StartConfiguration.EmbeddedSetting] = value;

        Assert.Null(StartConfiguration.Load(settings, error));
        Assert.Contains(expected, error.ToString(), StringComparison.Ordinal);
    }

    private static IConfiguration Settings(params (string Key, string Value)[] settings) =>
        new ConfigurationBuilder()
            .AddInMemoryCollection(
                settings.Select(setting => KeyValuePair.Create($"Ham4Db:{setting.Key}", (string?)setting.Value))
            )
            .Build();

    private sealed class ThreeFunctions : IFunctionMetadataProvider
    {
        public Task<ImmutableArray<IFunctionMetadata>> GetFunctionMetadataAsync(string directory) =>
            Task.FromResult<ImmutableArray<IFunctionMetadata>>([
                new DefaultFunctionMetadata { Name = "Api" },
                new DefaultFunctionMetadata { Name = "Probe" },
                new DefaultFunctionMetadata { Name = nameof(ProbeShard) },
            ]);
    }
}
