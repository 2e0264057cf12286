using System.Collections.Immutable;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Hosting;
using Ham4Db.Functions.Managers.Leases;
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
    [InlineData(1, new[] { "Probe" })]
    [InlineData(2, new[] { "Probe", "ProbeShard" })]
    public async Task The_queue_of_parts_is_listened_to_where_there_are_parts(int parts, string[] expected)
    {
        Assert.Contains(nameof(ProbeShard), AppFunctions.Names);
        var services = new ServiceCollection();
        services.AddSingleton(new Ham4DbOptions { ProbeShards = parts });
        services.AddSingleton<IFunctionMetadataProvider, TwoFunctions>();
        NeededFunctions.Register(services);
        await using var provider = services.BuildServiceProvider();
        var functions = await provider.GetRequiredService<IFunctionMetadataProvider>().GetFunctionMetadataAsync("");
        Assert.Equal(expected, functions.Select(function => function.Name));
    }

    private static IConfiguration Settings(params (string Key, string Value)[] settings) =>
        new ConfigurationBuilder()
            .AddInMemoryCollection(
                settings.Select(setting => KeyValuePair.Create($"Ham4Db:{setting.Key}", (string?)setting.Value))
            )
            .Build();

    private sealed class TwoFunctions : IFunctionMetadataProvider
    {
        public Task<ImmutableArray<IFunctionMetadata>> GetFunctionMetadataAsync(string directory) =>
            Task.FromResult<ImmutableArray<IFunctionMetadata>>([
                new DefaultFunctionMetadata { Name = "Probe" },
                new DefaultFunctionMetadata { Name = nameof(ProbeShard) },
            ]);
    }
}
