using Grpc.Core;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;
using Ham4Db.Agent.Tests.Support;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class KeptDataTests : IAsyncLifetime
{
    private readonly ScriptedPrograms _programs = new();
    private RunningAgent _agent = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private KeptData Kept => _agent.Part<KeptData>();

    public async ValueTask InitializeAsync()
    {
        var options = RunningAgent.OptionsFor(_programs);
        _agent = await RunningAgent.StartAsync(
            options with
            {
                Database = options.Database with
                {
                    Engine = Engine.Mysql,
                    MySql = new() { IsMariaDb = true, WorkFolder = _programs.StateFolder },
                },
            }
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _agent.DisposeAsync();
        _programs.Dispose();
    }

    [Fact]
    public async Task Only_what_was_acknowledged_and_has_expired_is_deleted()
    {
        var unseen = Create("exports/a");
        Directory.SetLastWriteTimeUtc(unseen, DateTime.UnixEpoch);
        var waiting = Create("exports/b");
        string[] expired = [Create("exports/c"), Create("ham4db-old-c")];

        await AcknowledgeAsync(keepDays: 1, waiting);
        var listed = await AcknowledgeAsync(keepDays: 0, expired);

        Assert.Equal(["a", "b", "c", "c"], listed.Folders.Select(folder => folder.Order).Order());
        Assert.Equal(expired.Order(), Kept.DeleteExpired().Order());
        Assert.Equal([unseen, waiting], Kept.List().Folders.Select(folder => folder.Path));
        Assert.Equal([unseen, waiting], Directory.GetDirectories(Path.GetDirectoryName(unseen)!).Order());
    }

    [Fact]
    public async Task No_other_directory_can_be_acknowledged()
    {
        var export = Create("exports/a");
        var link = Path.Combine(_programs.StateFolder, "exports", "link");
        Directory.CreateSymbolicLink(link, _programs.DataFolder);
        _agent.Part<RebuildJournal>().Claim("running");
        string[] others = [_programs.DataFolder, link, Create("exports/b.partial"), Create("ham4db-old-running")];

        foreach (var other in others)
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(() => AcknowledgeAsync(keepDays: 0, export, other));
            Assert.Equal(StatusCode.NotFound, refusal.StatusCode);
        }

        Assert.Empty(Kept.DeleteExpired());
    }

    [Fact]
    public async Task Data_that_was_used_again_needs_a_new_acknowledgment()
    {
        var first = Create("ham4db-old-a");
        await AcknowledgeAsync(keepDays: 0, first);

        Directory.Move(first, Path.Combine(_programs.StateFolder, "ham4db-old-b"));

        Assert.Empty(Kept.DeleteExpired());
        Assert.False(Assert.Single(Kept.List().Folders).HasDeleteAtUnixMs);
    }

    [Fact]
    public async Task A_deletion_does_not_follow_links_and_is_finished_after_an_interruption()
    {
        var live = Create("live-wal");
        var old = Create("ham4db-old-a");
        Directory.CreateSymbolicLink(Path.Combine(old, "pg_wal"), live);
        var interrupted = Create("exports/b.deleting");
        await AcknowledgeAsync(keepDays: 0, old);

        Kept.DeleteExpired();

        Assert.False(Directory.Exists(old) || Directory.Exists(interrupted));
        Assert.Single(Directory.GetFiles(live));
    }

    [Fact]
    public void The_journal_forgets_only_its_oldest_rebuilds()
    {
        var journal = _agent.Part<RebuildJournal>();
        journal.Claim("r0");
        for (var order = 0; order < 25; order++)
        {
            journal.Mark($"r{order}", RebuildJournal.Closed);
            var mark = Path.Combine(_programs.StateFolder, "rebuilds", $"r{order}.{RebuildJournal.Closed}");
            File.SetLastWriteTimeUtc(mark, DateTime.UnixEpoch.AddDays(order));
        }

        journal.Trim();

        Assert.Equal([1, 2, 3, 4], Enumerable.Range(0, 25).Where(i => !journal.Has($"r{i}", RebuildJournal.Closed)));
    }

    private string Create(string name)
    {
        var path = Directory.CreateDirectory(Path.Combine(_programs.StateFolder, name)).FullName;
        File.WriteAllText(Path.Combine(path, "rows"), "the last copy");
        return path;
    }

    private async Task<KeptDataList> AcknowledgeAsync(uint keepDays, params string[] paths) =>
        await _agent.Client.AcknowledgeKeptDataAsync(
            new() { Paths = { paths }, KeepDays = keepDays },
            cancellationToken: Token
        );
}
