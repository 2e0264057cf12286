using Ham4Db.Simulator.Contracts;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>Runs each contract on simulated servers and then on real ones, whose probes must show the same.</summary>
public sealed class ContractTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    public static TheoryData<string, string> Contracts =>
        [.. from engine in RealEngines from name in ServerContracts.Names select ($"{engine}", name)];

    private static SimEngine[] RealEngines =>
        LongMatrix.IsWanted
            ? [SimEngine.MariaDb, SimEngine.PostgreSql, SimEngine.MySql]
            : [SimEngine.MariaDb, SimEngine.PostgreSql];

    [Theory]
    [MemberData(nameof(Contracts))]
    public async Task Simulated_servers_behave_like_real_ones(string engine, string contract)
    {
        var kind = Enum.Parse<SimEngine>(engine);
        var simulated = shared.Player.Send(new(new Scenario(Seed: 1, new Setup(kind), Faults: []), Contract: contract));
        Assert.True(simulated.Violations.Count == 0, $"{simulated}");

        await using var real =
            kind == SimEngine.PostgreSql
                ? await RealPostgreSqlRig.StartAsync(simulated.Transcript)
                : await RealMySqlRig.StartAsync(kind, simulated.Transcript);
        await ServerContracts.RunAsync(contract, real);
    }
}
