using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Support;

public sealed class CleanupTests
{
    [Fact]
    public async Task Killed_servers_leave_no_shared_memory_segment()
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new() { Layout = new TopologyLayout([-1, 0]) },
            TestContext.Current.CancellationToken
        );
        var segments = topology
            .Nodes.Select(node => IdIn(File.ReadLines(Path.Combine(node.DataFolder, "postmaster.pid")).ElementAt(6)))
            .ToList();
        Assert.Equal(2, Remaining().Count());

        topology.Primary.Kill();
        await topology.DisposeAsync();

        Assert.Empty(Remaining());

        IEnumerable<string> Remaining() => File.ReadLines("/proc/sysvipc/shm").Select(IdIn).Intersect(segments);
        static string IdIn(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
    }
}
