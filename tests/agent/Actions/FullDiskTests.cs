using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class FullDiskTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly FillableStore _store;
    private readonly OperationDesk _desk;

    public FullDiskTests()
    {
        _store = new FillableStore(_folder);
        _desk = new OperationDesk(_store, TimeProvider.System);
    }

    [Fact]
    public void An_operation_that_cannot_be_recorded_keeps_no_other_out()
    {
        _store.IsFull = true;
        Assert.Contains("No space left", _desk.Begin(Stop("first")).Refusal?.Message, StringComparison.Ordinal);

        _store.IsFull = false;
        Assert.Null(_desk.Get("first"));
        Assert.Equal((null, null), _desk.Begin(Stop("second")));
    }

    [Fact]
    public void An_operation_ends_although_its_end_cannot_be_recorded()
    {
        _desk.Begin(Stop("first"));
        _store.IsFull = true;
        _desk.End("first", OperationStatus.OperationSucceeded, "done");

        _store.IsFull = false;
        Assert.Equal(OperationStatus.OperationSucceeded, _desk.Get("first")!.Status);
        Assert.Equal((null, null), _desk.Begin(Stop("second")));
    }

    [Fact]
    public void A_fence_needs_no_disk_and_is_stored_once_there_is_space()
    {
        _store.IsFull = true;
        var fence = new ActRequest
        {
            OperationId = "fence",
            Action = Protocol.Action.Fence,
            Epoch = 7,
        };
        Assert.Equal((null, null), _desk.Begin(fence));
        _desk.SetFence("replaced");
        _desk.End("fence", OperationStatus.OperationSucceeded, "done");
        Assert.Equal("replaced", _desk.State.FenceReason);

        _store.IsFull = false;
        _desk.Flush();

        var restarted = new OperationDesk(_store, TimeProvider.System);
        Assert.Equal((7UL, "replaced"), (restarted.State.Epoch, restarted.State.FenceReason));
    }

    [Fact]
    public void A_fence_is_removed_without_the_disk()
    {
        _desk.SetFence("replaced");
        _store.IsFull = true;

        Assert.Equal((null, null), _desk.Begin(new() { OperationId = "undo", Action = Protocol.Action.Unfence }));
        _desk.SetFence(null);

        Assert.Null(_desk.State.FenceReason);
    }

    [Fact]
    public void An_agent_with_an_interrupted_operation_starts_on_a_full_disk()
    {
        _desk.Begin(Stop("first"));
        _store.IsFull = true;

        var restarted = new OperationDesk(_store, TimeProvider.System);
        Assert.Equal(OperationStatus.OperationInterrupted, restarted.Get("first")!.Status);

        _store.IsFull = false;
        restarted.Begin(Stop("first"));
        restarted.End("first", OperationStatus.OperationSucceeded, "done");
        Assert.Equal(OperationStatus.OperationSucceeded, restarted.Get("first")!.Status);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static ActRequest Stop(string id) => new() { OperationId = id, Action = Protocol.Action.Stop };

    private sealed class FillableStore(string folder) : StateStore(folder)
    {
        public bool IsFull { get; set; }

        protected override void Replace(string path, byte[] content)
        {
            if (IsFull)
            {
                throw new IOException("No space left on device");
            }

            base.Replace(path, content);
        }
    }
}
