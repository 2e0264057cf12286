using Ham4Db.Agent.Instances;
using Ham4Db.Topologies;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class DiskSpaceTests
{
    [Fact]
    public async Task A_full_tablespace_is_measured()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Mounting needs root.");
        await using var data = await SmallDisk.CreateAsync(1, TestContext.Current.CancellationToken);
        await using var tablespace = await SmallDisk.CreateAsync(1, TestContext.Current.CancellationToken);
        var links = Directory.CreateDirectory(Path.Combine(data.Folder, "pg_tblspc"));
        var link = Directory.CreateSymbolicLink(Path.Combine(links.FullName, "16384"), tablespace.Folder);
        tablespace.Fill();

        var full = Assert.Single(new DiskSpace().Measure(data.Folder, []), disk => disk.FreeBytes == 0);

        Assert.Equal(link.FullName, full.Path);
    }
}
