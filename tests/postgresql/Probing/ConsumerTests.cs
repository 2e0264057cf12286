using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Probing;

/// <summary>Subscribers and tools beside a standby.</summary>
public sealed class ConsumerTests
{
    private static readonly PostgreSqlTopologyOptions Pair = new()
    {
        Layout = new TopologyLayout([-1, 0]),
        ExtraSettings = ["wal_level = logical"],
        SynchronousStandbyNames = "ANY 1 (*)",
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_standbys_are_members_and_acknowledge()
    {
        await using var lab = await EngineLab.StartAsync(Pair);
        var archive = Directory.CreateDirectory(Path.Combine(lab.Topology.Primary.SocketFolder, "archive")).FullName;
        File.SetUnixFileMode(archive, (UnixFileMode)0b111_111_111);
        await lab.Topology.Primary.ExecuteAsync(
            "SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')",
            Cancelled
        );
        using var decoding = lab.Consume(
            0,
            "pg_recvlogical",
            "-d",
            "postgres",
            "--start",
            "-S",
            "cdc",
            "-f",
            "/dev/null"
        );
        using var archiving = lab.Consume(0, "pg_receivewal", "-D", archive, "--synchronous");
        await EngineLab.EventuallyAsync("all three receive", async () =>
            await lab.Topology.Primary.QueryAsync<long>(
                "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'",
                Cancelled
            ) == 3
        );

        // It acknowledges once it has written its first file to the disk.
        await EngineLab.EventuallyAsync("one that is no standby acknowledges", async () =>
            (await lab.ProbeAsync(0)).Risks.Any(risk =>
                risk.Setting == "synchronous_standby_names"
                && risk.Risk.Contains("is not a standby", StringComparison.Ordinal)
            )
        );
        var seen = await lab.ProbeAsync(0);
        Assert.Equal((1, 1), (seen.SemiSync.ConnectedReplicas, seen.SemiSync.WaitForReplicaCount));
        Assert.Contains(seen.Risks, risk => risk is { Setting: "fsync", Value: "off" });
    }

    [Fact]
    public async Task A_standby_is_named_by_its_address_and_a_subscriber_of_such_a_name_is_none()
    {
        await using var lab = await EngineLab.StartAsync(Pair);
        var standby = lab.Topology.Nodes[1];
        await standby.ExecuteAsync(
            $"ALTER SYSTEM SET primary_conninfo = 'host=127.0.0.1 port={lab.Topology.Primary.Port} user=repl password=replication-password application_name={lab.Key(1)}'",
            Cancelled
        );
        await standby.ExecuteAsync("SELECT pg_reload_conf()", Cancelled);
        await lab.Topology.Primary.ExecuteAsync(
            "SELECT pg_create_logical_replication_slot('cdc', 'test_decoding')",
            Cancelled
        );
        using var decoding = lab.Consume(
            0,
            "pg_recvlogical",
            "-d",
            "dbname=postgres application_name=10.9.8.7:5432",
            "--start",
            "-S",
            "cdc",
            "-f",
            "/dev/null"
        );
        await EngineLab.EventuallyAsync("both receive", async () =>
            await lab.Topology.Primary.QueryAsync<long>(
                "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND application_name LIKE '%:%'",
                Cancelled
            ) == 2
        );
        await EngineLab.EventuallyAsync("the standby is seen", async () =>
            (await lab.ProbeAsync(0)).Replicas is [var only] && only == lab.Key(1)
        );
    }
}
