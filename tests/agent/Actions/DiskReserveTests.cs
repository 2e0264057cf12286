using Ham4Db.Agent.Actions;
using Ham4Db.Topologies;

namespace Ham4Db.Agent.Tests.Actions;

/// <summary>The agent's state on a real file system, whose free space another program keeps taking.</summary>
public sealed class DiskReserveTests
{
    [Fact]
    public async Task The_fence_the_term_the_lease_and_the_pause_survive_a_restart_on_a_full_disk()
    {
        await using var disk = await SmallDisk.CreateAsync(1, TestContext.Current.CancellationToken);
        var store = new StateStore(disk.Folder);
        store.SaveState(new(0, null, null));
        Assert.True(store.TryWrite());

        for (var epoch = 1UL; epoch <= 20; epoch++)
        {
            var state = new StoredState(epoch, epoch % 2 == 0 ? null : "replaced", null);
            disk.Fill();
            store.SaveState(state);
            disk.Fill();
            store.SaveTerm(new("shop", epoch, 1, new byte[epoch * 500]));
            disk.Fill();
            store.SaveLease(new([]) { WriterPid = (int)epoch });
            disk.Fill();
            store.SavePause(new((long)epoch, IsActive: true, "restore"));

            var restarted = new StateStore(disk.Folder);
            Assert.False(restarted.TryWrite());
            Assert.Equal(state, restarted.LoadState());
            Assert.Equal(epoch, restarted.LoadTerm().Epoch);
            Assert.Equal((int)epoch, restarted.LoadLease().WriterPid);
            Assert.Equal((long)epoch, restarted.LoadPause().Serial);
        }
    }
}
