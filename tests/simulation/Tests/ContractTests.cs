using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Simulator.Contracts;
using Ham4Db.Simulator.Scenarios;
using Xunit;

namespace Ham4Db.Simulator.Tests;

/// <summary>Runs each contract on simulated servers and then on real ones, whose probes must show the same.</summary>
public sealed class ContractTests(SharedPlayer shared) : IClassFixture<SharedPlayer>
{
    public static TheoryData<string, string> Contracts =>
        [.. from engine in RealEngines from name in ServerContracts.Names select ($"{engine}", name)];

    public static TheoryData<string> Engines => [.. RealEngines.Select(engine => $"{engine}")];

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

        await using var real = await StartAsync(kind, simulated.Transcript);
        await ServerContracts.RunAsync(contract, real);
    }

    // A simulated change of a setting is atomic. A real one that was only written would take effect at any later reload.
    [Fact]
    public async Task A_real_standby_applies_a_setting_whose_manager_has_died()
    {
        var token = TestContext.Current.CancellationToken;
        await using var rig = await StartAsync(SimEngine.PostgreSql, []);
        using var manager = new DyingClient(rig.Key(2).Host, rig.Key(2).Port);
        var key = rig.Key(2) with { Port = manager.Port };
        await using var standby = await rig.Engine.OpenSessionAsync(key, Rig.Patience, token);
        manager.DieAfterRequestWith("ALTER SYSTEM");

        await Assert.ThrowsAsync<InstanceUnreachableException>(() => standby.StopReceiverAsync(token));

        Assert.True(await rig.EventuallyAsync(IsStoppedAsync));

        async Task<bool> IsStoppedAsync()
        {
            var outcome = await rig.Engine.ProbeAsync(rig.Key(2), Rig.Patience, token);
            return outcome.Snapshot?.Replication?.Receiver == ReplicationThreadState.Stopped;
        }
    }

    private static async Task<RealRig> StartAsync(SimEngine kind, IReadOnlyList<string> expected) =>
        kind == SimEngine.PostgreSql
            ? await RealPostgreSqlRig.StartAsync(expected)
            : await RealMySqlRig.StartAsync(kind, expected);
}
