using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Microsoft.DurableTask;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Engines.PostgreSql.Tests.EndToEnd;

/// <summary>A primary that comes back from a copy of its data that is older than what its standbys have.</summary>
public sealed class OlderStateTests
{
    private const int Lost = 500;

    // Standbys call for a lost source now and then only, as they do by default: until then they keep what they have.
    private static readonly PostgreSqlTopologyOptions Patient = new()
    {
        Layout = new TopologyLayout([-1, 0, 0]),
        ExtraSettings = ["wal_retrieve_retry_interval = '20s'"],
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, InlineData(""), LongData("ANY 1 (n2, n3)")]
    public async Task It_is_replaced_by_a_standby_though_it_took_writes_while_nobody_watched(string synchronous)
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Patient with
            {
                SynchronousStandbyNames = synchronous,
            }
        );
        await ReturnOlderAsync(fleet, writes: 1);

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.True(
            recovery is { Code: AnalysisCode.OutdatedPrimary, Status: RecoveryStatus.Succeeded },
            await fleet.DescribeAsync()
        );
        Assert.Equal(Lost, await CountAsync(fleet.Node(recovery.Successor!.Value), "lost"));
        await fleet.WaitForAsync("a person is told what to do", async () =>
            (await fleet.StateAsync()).Demoted is [{ Problem: var problem }]
            && problem.Contains("pg_basebackup", StringComparison.Ordinal)
        );
        Assert.Equal(
            "on",
            await fleet.Topology.Primary.QueryAsync<string>("SHOW default_transaction_read_only", Cancelled)
        );
        await fleet.WaitForAsync("the other standby follows", async () =>
            (await fleet.MembersAsync()).Count(m =>
                m.Snapshot.Replication is { IsRunning: true } status && status.Source == recovery.Successor
            ) == 1
        );
    }

    [LongFact]
    public async Task Under_require_an_asynchronous_one_is_isolated_until_an_operator_decides()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Patient, options =>
            options with
            {
                DataLossPolicy = DataLossPolicy.Require,
            }
        );
        await ReturnOlderAsync(fleet, writes: 1);

        var held = await fleet.WaitForRecoveryAsync();
        Assert.Null(held.Successor);
        Assert.Contains(held.Errors, error => error.Contains("DataLossPolicy is require", StringComparison.Ordinal));
        Assert.Equal(
            "on",
            await fleet.Topology.Primary.QueryAsync<string>("SHOW default_transaction_read_only", Cancelled)
        );
        await fleet.WaitForAsync("the fence is seen", async () =>
            (await fleet.MembersAsync()).All(m => m.Snapshot.IsReadOnly)
        );

        using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };
        var old = fleet.Key(0);
        using var answer = await http.GetAsync($"/api/postgresql/recover/{old.Host}/{old.Port}", Cancelled);

        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Cancelled));
        var successor = (await fleet.StateAsync()).LastRecovery!.Successor;
        Assert.Equal(Lost, await CountAsync(fleet.Node(successor!.Value), "lost"));
    }

    [Theory, LongData(0), InlineData(1)]
    public async Task One_that_comes_back_after_a_failover_is_copied_whole_and_not_before_somebody_has_seen_what_it_wrote(
        int writes
    )
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Patient with { ExtraSettings = [] }, options =>
            options with
            {
                AgentToken = NodeAgent.Token,
            }
        );
        using var agent = await AgentBeside.StartAsync(fleet, 0);
        await WaitForAgentAsync(fleet, 0);
        var copy = await CopyAndWriteAsync(fleet);
        agent.Kill();
        fleet.Topology.Primary.Kill();
        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.True(recovery.Status == RecoveryStatus.Succeeded, await fleet.DescribeAsync());

        await fleet.RestartHostAsync(whileStopped: async () =>
        {
            copy.Restore();
            await fleet.Topology.Primary.StartAsync(Cancelled);
            await WriteAsync(fleet.Topology.Primary, "own", writes);
            agent.StartAgain();
        });

        if (writes > 0)
        {
            await fleet.WaitForAsync(
                "it waits for a decision",
                async () => (await fleet.StateAsync()).Demoted is [{ AwaitsDecision: true }],
                TimeSpan.FromMinutes(1)
            );
            Assert.Matches(
                "it has 1 transactions beyond .* 1 of them since it restarted",
                (await fleet.StateAsync()).Demoted[0].Problem
            );
            using var http = new HttpClient { BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}") };
            using var asked = await http.PostAsync(
                $"/api/postgresql/v2/instances/{fleet.Key(0)}/rejoin",
                content: null,
                Cancelled
            );
            asked.EnsureSuccessStatusCode();
        }

        await fleet.WaitForAsync(
            "it has rejoined",
            async () => (await fleet.StateAsync()).Demoted.Count == 0,
            TimeSpan.FromMinutes(1)
        );
        await WriteAsync(fleet.Node(recovery.Successor!.Value), "later", 1);
        await fleet.WaitForAsync("it has all rows, and follows", async () =>
            await CountAsync(fleet.Topology.Primary, "lost") == Lost
            && await CountAsync(fleet.Topology.Primary, "later") == 1
        );
        Assert.Equal(0, await CountAsync(fleet.Topology.Primary, "own"));
    }

    // Rows of one length stand at the same places in both logs: a standby goes on with the other one, and ends at the first row that does not fit.
    [Theory, InlineData("own"), LongData("of another length")]
    public async Task Standbys_that_have_written_its_log_over_their_own_are_not_promoted(string token)
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Patient with { ExtraSettings = [] });
        await ReturnOlderAsync(fleet, Lost * 2, token, isFollowed: true);

        await WaitUntilToldAsync(fleet);
        var request = (await fleet.TakeoverRequestAsync(designated: null)) with
        {
            Kind = RecoveryKind.DeadPrimary,
            IsForced = true,
            IgnoreLiveness = true,
        };
        var outcome = await fleet.OutcomeAsync(
            await fleet.Client.ScheduleNewOrchestrationInstanceAsync(
                DurableNames.RecoverCluster,
                request,
                new StartOrchestrationOptions(RecoverCluster.InstanceId(fleet.ClusterId)),
                Cancelled
            )
        );
        Assert.Null(outcome.Successor);
        if (token != "own")
        {
            foreach (var standby in fleet.Topology.Nodes.Skip(1))
            {
                Assert.Equal(Lost, await CountAsync(standby, "lost"));
            }
        }
        Assert.Equal(
            "off",
            await fleet.Topology.Primary.QueryAsync<string>("SHOW default_transaction_read_only", Cancelled)
        );
    }

    [LongFact]
    public async Task Commits_that_wait_for_such_standbys_go_on_once_a_person_has_had_one_built_anew()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Patient with
            {
                ExtraSettings = [],
                SynchronousStandbyNames = "ANY 1 (n2, n3)",
            },
            options => options with { AgentToken = NodeAgent.Token }
        );
        using var agent = await AgentBeside.StartAsync(fleet, 1);
        await ReturnOlderAsync(fleet, Lost * 2, "of another length", isFollowed: true);
        await WaitUntilToldAsync(fleet);
        await WaitForAgentAsync(fleet, 1);

        using var http = new HttpClient
        {
            BaseAddress = new Uri($"http://{fleet.Options.ListenAddress}"),
            Timeout = TimeSpan.FromMinutes(1),
        };
        var standby = fleet.Topology.Nodes[1];
        using var built = await http.PutAsync(
            $"/api/build/{fleet.ClusterId}/{standby.Host}/{standby.Port}/standby",
            content: null,
            Cancelled
        );
        Assert.Contains("\"OK\"", await built.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);

        await fleet.Topology.Primary.ExecuteAsync("INSERT INTO writes VALUES (-1, 'waited for')", Cancelled);
        await fleet.WaitForAsync("the standby has what its primary has", async () =>
            await CountAsync(standby, "waited for") == 1 && await CountAsync(standby, "lost") == 0
        );
        Assert.Equal(Lost, await CountAsync(fleet.Topology.Nodes[2], "lost"));
    }

    [Fact]
    public async Task It_is_recognized_though_its_standbys_have_not_replayed_what_it_lacks()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(Patient, options =>
            options with
            {
                RecoverMasterClusterFilters = [],
            }
        );
        await WriteAsync(fleet.Topology.Primary, "before", 1);
        var copy = await DataCopy.TakeAsync(fleet.Topology.Primary, Cancelled);
        foreach (var standby in fleet.Topology.Nodes.Skip(1))
        {
            await standby.ExecuteAsync("SELECT pg_wal_replay_pause()", Cancelled);
        }

        await WriteAsync(fleet.Topology.Primary, "lost", Lost);
        fleet.Topology.Primary.Kill();
        await fleet.WaitForAsync("the standbys were seen without their primary", async () =>
            (await fleet.MembersAsync()).All(m =>
                !m.IsLastCheckValid || m.Snapshot.Replication is { IsConnected: false }
            )
        );
        copy.Restore();
        await fleet.Topology.Primary.StartAsync(Cancelled);

        await WaitUntilToldAsync(fleet);
    }

    [LongFact]
    public async Task One_that_is_killed_under_load_and_back_at_once_is_not_taken_for_one()
    {
        await using var fleet = await PostgreSqlFleet.StartAsync(
            Patient with
            {
                ExtraSettings = [],
                SynchronousStandbyNames = "ANY 1 (n2, n3)",
            },
            options => options with { RecoverMasterClusterFilters = [] }
        );
        await using var writer = fleet.StartWriter();
        for (var round = 1; round <= 4; round++)
        {
            var written = writer.Acknowledged.Count;
            await fleet.WaitForAsync("there are more rows", () =>
                Task.FromResult(writer.Acknowledged.Count > written + 20)
            );
            if (round < 4)
            {
                fleet.Topology.Primary.Kill();
            }
            await fleet.Topology.Primary.RestartAsync(Cancelled);
            var back = DateTimeOffset.UtcNow;
            await fleet.WaitForAsync("all have been looked at since", async () =>
                (await fleet.MembersAsync()).All(m => m is { IsLastCheckValid: true } && m.Snapshot.SeenAt > back)
            );
        }

        var codes = await fleet
            .Store.AnalysisChanges.ListAsync(Cancelled)
            .Select(change => change.Code)
            .ToListAsync(Cancelled);
        Assert.NotEmpty(codes);
        Assert.DoesNotContain(AnalysisCode.OutdatedPrimary, codes);
    }

    private static Task WaitForAgentAsync(PostgreSqlFleet fleet, int node) =>
        fleet.WaitForAsync("the agent registered", () =>
            Task.FromResult(
                fleet.Services.GetRequiredService<AgentDirectory>().Find(fleet.Key(node)) is { IsLive: true }
            )
        );

    private static Task WaitUntilToldAsync(PostgreSqlFleet fleet) =>
        fleet.WaitForAsync("it is said", async () =>
            (await fleet.Store.Clusters.FindAsync(fleet.ClusterId, Cancelled))!.Findings.Any(f =>
                f is { Code: AnalysisCode.OutdatedPrimary, Action: FindingAction.Detect }
            )
        );

    /// <summary>While no manager is there, the primary dies and comes back with an older state.</summary>
    private static async Task ReturnOlderAsync(
        PostgreSqlFleet fleet,
        int writes,
        string token = "own",
        bool isFollowed = false
    )
    {
        var copy = await CopyAndWriteAsync(fleet);
        await fleet.RestartHostAsync(whileStopped: async () =>
        {
            fleet.Topology.Primary.Kill();
            copy.Restore();
            await fleet.Topology.Primary.StartAsync(Cancelled);
            await WriteAsync(fleet.Topology.Primary, token, writes);
            if (!isFollowed)
            {
                return;
            }
            foreach (var standby in fleet.Topology.Nodes.Skip(1))
            {
                await fleet.WaitForAsync("it has met its primary again", async () =>
                    !standby.IsRunning
                    || await standby.QueryAsync<bool>(
                        "SELECT pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()",
                        Cancelled
                    )
                );
            }
        });
    }

    private static async Task<DataCopy> CopyAndWriteAsync(PostgreSqlFleet fleet)
    {
        await WriteAsync(fleet.Topology.Primary, "before", 1);
        var copy = await DataCopy.TakeAsync(fleet.Topology.Primary, Cancelled);
        await WriteAsync(fleet.Topology.Primary, "lost", Lost);
        await fleet.WaitForAsync("the standbys have all rows", async () =>
            await CountAsync(fleet.Topology.Nodes[1], "lost") == Lost
            && await CountAsync(fleet.Topology.Nodes[2], "lost") == Lost
        );
        var written = DateTimeOffset.UtcNow;
        await fleet.WaitForAsync("that is known", async () =>
            (await fleet.MembersAsync()).All(m => m.Snapshot.SeenAt > written)
        );
        return copy;
    }

    // Whoever comes back waits for nobody, and each row is a transaction.
    private static Task WriteAsync(PostgreSqlNode server, string token, int count) =>
        server.ExecuteAsync(
            $"""
            DO $$ BEGIN
              SET synchronous_commit = local;
              FOR i IN 1..{count} LOOP
                INSERT INTO writes SELECT coalesce(max(id), 0) + 1, '{token}' FROM writes;
                COMMIT;
              END LOOP;
            END $$
            """,
            Cancelled
        );

    private static async Task<long> CountAsync(PostgreSqlNode server, string token) =>
        await server.QueryAsync<long>($"SELECT count(*) FROM writes WHERE token = '{token}'", Cancelled);
}
