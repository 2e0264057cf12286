using Ham4Db.Core.Model;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Storage;

namespace Ham4Db.Durability.Tests.Support;

/// <summary>A manager with a store of its own, so that it knows of no other.</summary>
public sealed class LoneManager : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-lone-").FullName;
    private readonly SqliteTableStore _tables;

    public LoneManager(Ham4DbOptions options)
    {
        _tables = new SqliteTableStore(Path.Combine(_folder, "fleet.db"));
        Store = new FleetStore(_tables);
        Process = ManagerProcess.Start(options with { DataFolder = _folder, Storage = "sqlite" });
    }

    public ManagerProcess Process { get; }

    public FleetStore Store { get; }

    public string ClusterId { get; private set; } = "";

    /// <summary>Whether it sees one cluster of so many instances that are well below a primary.</summary>
    public async Task<bool> SeesAsync(InstanceKey primary, int instances)
    {
        if (
            (await Store.Clusters.ListAsync(CancellationToken.None)).FirstOrDefault(c => c.Primary == primary)
            is not { } cluster
        )
        {
            return false;
        }
        ClusterId = cluster.ClusterId;
        var members = (await Store.Members.ListAsync(ClusterId, CancellationToken.None))
            .Where(m => m.IsLastCheckValid)
            .ToList();
        return await StateAsync() is { ActiveRecovery: null }
            && members.Count == instances
            && members.All(m =>
                m.Key == primary
                    ? m.Snapshot is { IsReadOnly: false, IsReplica: false }
                    : m.Snapshot is { IsReadOnly: true, Replication: { IsRunning: true } status }
                        && status.Source == primary
            );
    }

    public Task<ClusterState> StateAsync() => Store.States.GetAsync(ClusterId, CancellationToken.None);

    public async Task<IReadOnlyList<RecoveryRecord>> RecoveriesAsync()
    {
        List<RecoveryRecord> all = [];
        await foreach (var recovery in Store.Recoveries.ListAsync(CancellationToken.None))
        {
            all.Add(recovery);
        }
        return all;
    }

    public async Task<string> DescribeAsync()
    {
        List<string> lines = [];
        foreach (var cluster in await Store.Clusters.ListAsync(CancellationToken.None))
        {
            var state = await Store.States.GetAsync(cluster.ClusterId, CancellationToken.None);
            lines.Add(
                $"cluster {cluster.ClusterId} primary {cluster.Primary} findings {string.Join(", ", cluster.Findings.Select(f => $"{f.Code}@{f.Instance}"))} epoch {state.Epoch} active {state.ActiveRecovery?.Uid} demoted {string.Join(", ", state.Demoted.Select(d => $"{d.Key} {d.Problem}"))} block {state.Block?.Reason}"
            );
            lines.AddRange(
                (await Store.Members.ListAsync(cluster.ClusterId, CancellationToken.None)).Select(m =>
                    $"  {m.Key} valid {m.IsLastCheckValid} read-only {m.Snapshot.IsReadOnly} source {m.Snapshot.Replication?.Source} running {m.Snapshot.Replication?.IsRunning}"
                )
            );
        }

        foreach (var recovery in (await RecoveriesAsync()).Take(3))
        {
            lines.Add(
                $"recovery {recovery.Uid} {recovery.Status} {recovery.Code} {recovery.Failed} -> {recovery.Successor} {string.Join(" / ", recovery.Errors)}"
            );
            lines.AddRange(
                (await Store.Steps.ListAsync(recovery.Uid, CancellationToken.None)).Select(s =>
                    $"  {s.StartedAt:HH:mm:ss.fff} {s.EndedAt:ss.fff} {s.Step} {s.Target} {s.Error}"
                )
            );
        }

        return string.Join('\n', [.. lines, .. Process.Lines.TakeLast(40)]);
    }

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        await _tables.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
