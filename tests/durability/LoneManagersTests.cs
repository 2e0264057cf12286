using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Durability.Tests.Manager;
using Ham4Db.Durability.Tests.Support;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using ServerFlavor = Ham4Db.Topologies.ServerFlavor;

namespace Ham4Db.Durability.Tests;

/// <summary>Two managers that have nothing in common but the servers never make two primaries, and both know in the end who it is.</summary>
public sealed class LoneManagersTests
{
    private static readonly Boundary Deciding = new(IsBefore: true, 1, "decide open");
    private static readonly Boundary Decided = new(IsBefore: false, 1, "decide open");
    private static readonly Boundary Planned = new(IsBefore: false, 1, "decide promotion");
    private static readonly Boundary Opening = new(IsBefore: true, 1, "server writable");

    [Fact]
    public Task On_MariaDb() => OnMariaDbAsync(new TopologyLayout([-1, 0, 0, 0, 0, 0]), RaceAsync);

    [Fact]
    public Task One_may_promote_a_replica_that_the_other_still_takes_for_demoted() =>
        OnMariaDbAsync(TopologyLayout.ThreeNodes, PromoteWhomTheFirstHasDemotedAsync);

    [LongFact]
    public Task A_witness_that_is_slow_once_does_not_fail_the_recovery() =>
        OnMariaDbAsync(TopologyLayout.ThreeNodes, async (fleet, first, _) =>
        {
            await fleet.KillPrimaryAndHoldAsync(Decided);
            var witness = fleet.Alive[0];
            witness.Hang();
            first.Process.Go(Decided);
            await Task.Delay(FailoverTimeouts.Probe + TimeSpan.FromSeconds(1));
            witness.Resume();

            await fleet.UntilAsync("the recovery ends", async () =>
                (await first.StateAsync()).LastRecovery is not null
            );
            Assert.Equal(RecoveryStatus.Succeeded, Assert.Single(await first.RecoveriesAsync()).Status);
        });

    [LongFact]
    public async Task On_PostgreSql()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new TopologyLayout([-1, 0, 0, 0, 0, 0]) },
            TestContext.Current.CancellationToken
        );
        await RunAsync(
            DatabaseEngine.PostgreSql,
            topology.Nodes,
            RaceAsync,
            new Ham4DbOptions
            {
                PostgreSQLTopologyUser = PostgreSqlAccounts.ManagerUser,
                PostgreSQLTopologyPassword = PostgreSqlAccounts.ManagerPassword,
                PostgreSQLTopologySSLMode = "disable",
            }
        );
    }

    private static async Task OnMariaDbAsync(TopologyLayout layout, Func<Lone, LoneManager, LoneManager, Task> test)
    {
        await using var topology = await Topology.StartAsync(
            new TopologyOptions { Flavor = ServerFlavor.MariaDb, Layout = layout },
            TestContext.Current.CancellationToken
        );
        await RunAsync(
            DatabaseEngine.MySql,
            topology.Servers,
            test,
            new Ham4DbOptions
            {
                MySQLTopologyUser = topology.ManagerUser,
                MySQLTopologyPassword = topology.ManagerPassword,
                MySQLReplicationUser = topology.ReplicationUser,
                MySQLReplicationPassword = topology.ReplicationPassword,
            }
        );
    }

    private static async Task RunAsync(
        DatabaseEngine engine,
        IReadOnlyList<IDatabaseServer> servers,
        Func<Lone, LoneManager, LoneManager, Task> test,
        Ham4DbOptions accounts
    )
    {
        var options = accounts with
        {
            ListenAddress = "127.0.0.1:0",
            RecoverMasterClusterFilters = ["*"],
            RecoveryPeriodBlockSeconds = 0,
            DiscoverySeeds =
            [
                .. servers.Select(s =>
                    $"{(engine == DatabaseEngine.PostgreSql ? "postgresql:" : "")}{s.Host}:{s.Port}"
                ),
            ],
        };
        await using var checker = new WritableChecker(servers);
        await using var first = new LoneManager(options);
        await using var second = new LoneManager(options);
        var fleet = new Lone(engine, [.. servers], [first, second]);
        await fleet.UntilBothSeeAsync(fleet.Key(servers[0]));
        await test(fleet, first, second);
        await checker.StopAsync();
        Assert.Equal(1, checker.MaxSimultaneouslyWritable);
    }

    private static async Task RaceAsync(Lone fleet, LoneManager first, LoneManager second)
    {
        // At the same moment.
        await fleet.KillPrimaryAndHoldAsync(Deciding);
        foreach (var manager in fleet.Managers)
        {
            manager.Process.Go(Deciding);
        }
        await fleet.UntilBothSeeAnotherAsync();
        var recoveries = await fleet.RecoveriesAsync();
        Assert.Single(recoveries, r => r.Status == RecoveryStatus.Succeeded);
        Assert.All(recoveries.Where(r => r.Status != RecoveryStatus.Succeeded), SaysThatSomebodyElseDidIt);

        // One when the other has done.
        await fleet.KillPrimaryAndHoldAsync(Deciding);
        var changes = second.Process.Changes.Count;
        first.Process.Go(Deciding);
        // All from one read: the success of the round before and the start of this one would pass for its end.
        var earlier = recoveries.Max(r => r.StartedAt);
        await fleet.UntilAsync("the first has done", async () =>
            await first.StateAsync()
                is { ActiveRecovery: null, LastRecovery: { Status: RecoveryStatus.Succeeded } last }
            && last.StartedAt > earlier
        );
        second.Process.Go(Deciding);
        await fleet.UntilAsync("the second has ended", async () =>
            await second.StateAsync() is { ActiveRecovery: null, LastRecovery: { } last } && last.StartedAt > earlier
        );
        await fleet.UntilBothSeeAnotherAsync();
        SaysThatSomebodyElseDidIt((await second.RecoveriesAsync())[0]);
        Assert.DoesNotContain(second.Process.Changes.Skip(changes), c =>
            c.StartsWith("server ", StringComparison.Ordinal)
        );

        // One stands still right before the statement that makes a primary, and goes on when the other has made one.
        await fleet.KillPrimaryAndHoldAsync(Deciding);
        await first.Process.HoldAtAsync(Opening);
        first.Process.Go(Deciding);
        await fleet.UntilAsync("the first is about to make a primary", () =>
            Task.FromResult(first.Process.IsHeldAt(Opening))
        );
        await first.Process.HangAsync();
        first.Process.Go(Opening);
        second.Process.Go(Deciding);
        await fleet.UntilAsync("the second has done", async () =>
            await second.StateAsync() is { ActiveRecovery: null, LastRecovery.Status: RecoveryStatus.Succeeded }
        );
        first.Process.Wake();
        await fleet.UntilBothSeeAnotherAsync();
        SaysThatSomebodyElseDidIt((await first.RecoveriesAsync())[0]);

        // Both are told to hand over.
        foreach (var manager in fleet.Managers)
        {
            manager.Process.Recover(fleet.Takeover(manager));
        }
        await fleet.UntilAsync("both have answered", () =>
            Task.FromResult(fleet.Managers.All(m => m.Process.Outcome is not null))
        );
        Assert.Single(fleet.Managers, m => m.Process.Outcome!.IsSuccessful);
    }

    // A recovery that is overtaken leaves its candidate demoted, and the other manager makes that a replica. The next recovery may come before its rejoin.
    private static async Task PromoteWhomTheFirstHasDemotedAsync(Lone fleet, LoneManager first, LoneManager second)
    {
        var replica = fleet.Replicas.Max();
        await first.Process.HoldAtAsync(Decided);
        await first.Process.HoldAtAsync(Planned);
        first.Process.Recover(fleet.Takeover(first));
        await fleet.UntilAsync("the first has begun", () => Task.FromResult(first.Process.IsHeldAt(Decided)));
        var (state, version) = await first.Store.States.GetVersionedAsync(first.ClusterId, CancellationToken.None);
        state = state with { Demoted = [new DemotedInstance { Key = replica, RecoveryUid = "overtaken" }] };
        Assert.True(await first.Store.States.TrySaveAsync(first.ClusterId, state, version, CancellationToken.None));
        var said = first.Process.Lines.Count;
        first.Process.Go(Decided);
        await fleet.UntilAsync("the first has planned, and has seen it replicate", () =>
            Task.FromResult(
                first.Process.IsHeldAt(Planned)
                    && first
                        .Process.Lines.Skip(said)
                        .Any(line => line.Contains($"{replica} replicates again", StringComparison.Ordinal))
            )
        );

        var changes = first.Process.Changes.Count;
        second.Process.Recover(fleet.Takeover(second) with { Designated = replica, ChooseSuccessor = false });
        await fleet.UntilAsync("the second has answered", () => Task.FromResult(second.Process.Outcome is not null));
        Assert.Equal(replica, second.Process.Outcome!.Successor);
        first.Process.Go(Planned);
        await fleet.UntilBothSeeAsync(replica);
        await fleet.UntilAsync("the first takes nobody for demoted", async () =>
            (await first.StateAsync()).Demoted.Count == 0
        );
        SaysThatSomebodyElseDidIt((await first.RecoveriesAsync())[0]);
        Assert.DoesNotContain(first.Process.Changes.Skip(changes), c =>
            c.StartsWith("server ", StringComparison.Ordinal)
        );
    }

    private static void SaysThatSomebodyElseDidIt(RecoveryRecord recovery) =>
        Assert.True(
            recovery.Status == RecoveryStatus.Failed
                && recovery.Errors.Any(e =>
                    e.Contains("another manager", StringComparison.Ordinal)
                    || e.Contains("Another operator holds the lock", StringComparison.Ordinal)
                ),
            $"{recovery.Status} {string.Join(" / ", recovery.Errors)}"
        );

    /// <summary>The servers that have not been killed, and who manages them.</summary>
    private sealed class Lone(DatabaseEngine engine, List<IDatabaseServer> alive, IReadOnlyList<LoneManager> managers)
    {
        private InstanceKey _primary;

        public IReadOnlyList<LoneManager> Managers => managers;

        public List<IDatabaseServer> Alive => alive;

        public IEnumerable<InstanceKey> Replicas => alive.Select(Key).Where(key => key != _primary);

        public InstanceKey Key(IDatabaseServer server) => new(engine, server.Host, server.Port);

        public void KillPrimary()
        {
            var server = alive.Single(s => Key(s) == _primary);
            server.Kill();
            alive.Remove(server);
        }

        /// <summary>Both have seen it when this returns.</summary>
        public async Task KillPrimaryAndHoldAsync(Boundary boundary)
        {
            foreach (var manager in managers)
            {
                await manager.Process.HoldAtAsync(boundary);
            }
            KillPrimary();
            await UntilAsync($"both are {boundary}", () =>
                Task.FromResult(managers.All(m => m.Process.IsHeldAt(boundary)))
            );
        }

        public Task UntilAsync(string what, Func<Task<bool>> condition) =>
            Wait.ForAsync(what, condition, async () =>
                string.Join("\n=== the other\n", await Task.WhenAll(managers.Select(m => m.DescribeAsync())))
            );

        public Task UntilBothSeeAsync(InstanceKey primary) =>
            UntilAsync($"both see that all replicate from {_primary = primary}", async () =>
                (await Task.WhenAll(managers.Select(m => m.SeesAsync(primary, alive.Count)))).All(sees => sees)
            );

        public Task UntilBothSeeAnotherAsync() => UntilAsync("both see that all replicate from another", async () =>
            {
                foreach (var key in alive.Select(Key))
                {
                    if (!(await Task.WhenAll(managers.Select(m => m.SeesAsync(key, alive.Count)))).All(sees => sees))
                    {
                        continue;
                    }
                    _primary = key;
                    return true;
                }

                return false;
            });

        public RecoveryRequest Takeover(LoneManager manager) =>
            new()
            {
                ClusterId = manager.ClusterId,
                Kind = RecoveryKind.PlannedTakeover,
                Primary = _primary,
                ChooseSuccessor = true,
                StartOldPrimary = true,
                Actor = "test",
            };

        public async Task<IReadOnlyList<RecoveryRecord>> RecoveriesAsync() =>
            [.. (await Task.WhenAll(managers.Select(m => m.RecoveriesAsync()))).SelectMany(r => r)];
    }
}
