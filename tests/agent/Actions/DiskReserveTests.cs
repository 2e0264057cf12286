using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Tests.Support;

namespace Ham4Db.Agent.Tests.Actions;

/// <summary>The agent's state on a real file system, whose free space another program keeps taking.</summary>
public sealed class DiskReserveTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    [Fact]
    public async Task The_fence_the_term_and_the_lease_survive_a_restart_on_a_full_disk()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can mount.");
        await using var mount = await Mount.CreateAsync(_folder, "-t", "tmpfs", "-o", "size=1m", "tmpfs");
        var store = new StateStore(_folder);
        store.SaveState(new(0, null, null));
        Assert.True(store.TryWrite());

        for (var epoch = 1UL; epoch <= 20; epoch++)
        {
            var state = new StoredState(epoch, epoch % 2 == 0 ? null : "replaced", null);
            Fill();
            store.SaveState(state);
            Fill();
            store.SaveTerm(new("shop", epoch, 1, new byte[epoch * 500]));
            Fill();
            store.SaveLease(new([]) { WriterPid = (int)epoch });

            var restarted = new StateStore(_folder);
            Assert.False(restarted.TryWrite());
            Assert.Equal(state, restarted.LoadState());
            Assert.Equal(epoch, restarted.LoadTerm().Epoch);
            Assert.Equal((int)epoch, restarted.LoadLease().WriterPid);
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void Fill() =>
        Assert.Throws<IOException>(() => File.AppendAllBytes(Path.Combine(_folder, "filler"), new byte[2 << 20]));
}
