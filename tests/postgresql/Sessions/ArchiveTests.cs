using System.Globalization;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Sessions;

/// <summary>Standbys that take their log from an archive as well (restore_command).</summary>
public sealed class ArchiveTests : IDisposable
{
    private readonly DirectoryInfo _archive = Directory.CreateTempSubdirectory("ham4db-archive");

    public ArchiveTests() => File.SetUnixFileMode(_archive.FullName, (UnixFileMode)0b111_111_111);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stopped_standby_has_replayed_what_the_archive_has()
    {
        await using var lab = await StartBehindAsync(secondsPerFile: 0.3);
        await using var session = await lab.OpenAsync(1);
        await session.StopReceiverAsync(Cancelled);
        var then = (await lab.ProbeAsync(1)).ExecutedGtidSet;
        Assert.True(await session.WaitForRelayLogAppliedAsync(TimeSpan.FromSeconds(20), Cancelled));
        await Task.Delay(1500, Cancelled);
        Assert.Equal(then, (await lab.ProbeAsync(1)).ExecutedGtidSet);
        Assert.Equal(8, await lab.Topology.Nodes[1].QueryAsync<long>("SELECT count(*) FROM writes", Cancelled));
    }

    [Fact]
    public async Task One_that_does_not_get_to_the_end_is_told()
    {
        await using var lab = await StartBehindAsync(secondsPerFile: 5);
        await using var session = await lab.OpenAsync(1);
        var told = await Assert.ThrowsAsync<InstanceOperationException>(() => session.StopReceiverAsync(Cancelled));
        Assert.Contains("still replays from its archive", told.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _archive.Delete(recursive: true);

    // It was cut off for a while, and begins to fetch eight files of the log.
    private async Task<EngineLab> StartBehindAsync(double secondsPerFile)
    {
        var pace = Path.Combine(_archive.FullName, "pace");
        var lab = await EngineLab.StartAsync(
            new PostgreSqlTopologyOptions
            {
                Layout = new TopologyLayout([-1, 0]),
                ExtraSettings =
                [
                    "archive_mode = on",
                    $"archive_command = 'cp %p {_archive.FullName}/%f'",
                    $"restore_command = 'test -f {pace} && test -f {_archive.FullName}/%f && sleep $(cat {pace}) && cp {_archive.FullName}/%f %p'",
                ],
            }
        );
        try
        {
            await using (var session = await lab.OpenAsync(1))
            {
                await session.StopReceiverAsync(Cancelled);
            }
            var last = "";
            for (var i = 1; i <= 8; i++)
            {
                await lab.Topology.Primary.ExecuteAsync($"INSERT INTO writes VALUES ({i}, 'archived')", Cancelled);
                // More than is read ahead, or all would be fetched before the first of it is replayed.
                await lab.Topology.Primary.ExecuteAsync(
                    "SELECT pg_logical_emit_message(false, 'filler', repeat('x', 900000))",
                    Cancelled
                );
                last = await lab.Topology.Primary.QueryAsync<string>(
                    "SELECT pg_walfile_name(pg_switch_wal())",
                    Cancelled
                );
            }

            await EngineLab.EventuallyAsync("all is archived", async () =>
                await lab.Topology.Primary.QueryAsync<bool>(
                    $"SELECT last_archived_wal >= '{last}' FROM pg_stat_archiver",
                    Cancelled
                )
            );
            lab.Topology.Primary.Kill();
            await File.WriteAllTextAsync(pace, secondsPerFile.ToString(CultureInfo.InvariantCulture), Cancelled);
            await EngineLab.EventuallyAsync("it fetches", async () =>
                await lab.Topology.Nodes[1].QueryAsync<long>("SELECT count(*) FROM writes", Cancelled) > 0
            );
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }
}
