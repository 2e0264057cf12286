using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>A rebuild with pg_basebackup. The donor can be a standby, and the server runs until the copy is complete.</summary>
internal sealed class PostgreSqlReplacement(
    AgentOptions options,
    DatabasePrograms programs,
    RebuildJournal journal,
    TimeProvider time
) : IDataReplacement
{
    private const string Begun = "begun";
    private const string WasWhole = "was-whole";
    private const string WasRunning = "was-running";
    private const string Undoing = "undoing";
    private const string Rejected = "rejected";

    private readonly KeptFiles _kept = new(options.Database, options.StateFolder);
    private readonly PostgreSqlServer _server = new(options, programs);
    private readonly BaseBackup _backup = new(programs, new(options, programs));

    public DataFacts Inspect()
    {
        var data = programs.DataFolder;
        var tablespaces = Folders.Entries(Path.Combine(data, "pg_tblspc"));
        var wal = Path.Combine(data, "pg_wal");
        // A tablespace on another file system takes no space from the data directory.
        var linked = tablespaces.Where(path =>
            new DirectoryInfo(path) is { Exists: true, LinkTarget: not null }
            && DurableFile.DeviceOf(path) == DurableFile.DeviceOf(data)
        );
        return new()
        {
            HoldsData =
                Directory.Exists(Path.Combine(data, "base"))
                || tablespaces.Length > 0
                || Folders.Entries(wal).Any(File.Exists),
            Bytes = linked.Append(data).Sum(folder => Folders.Size(folder, file => file.DirectoryName != wal)),
        };
    }

    public IEnumerable<(string Path, string Suffix)> FindOldData() => _backup.FindKeptData();

    public async Task CopyAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        _backup.FinishSwap();
        _backup.KeepOldData($"before-{request.Order}", progress);
        var own = await _server.ReadSettingAsync("primary_conninfo", cancellationToken);
        var facts = await new RejoinSource(options.Database, programs, request, own).ReadAsync(
            progress.Warn,
            cancellationToken
        );
        if (request.Rebuild.FromBackup)
        {
            var restored = new RestoredBackup(new(options.Database, programs), programs.DataFolder, facts);
            await _backup.RestoreAsync(restored, progress, cancellationToken);
            return;
        }

        var connection = StandbySettings.Connection(options, request, own, facts?.ConnInfo ?? "");
        await _backup.StageAsync(StandbySettings.WithoutSecrets(connection), facts, progress, cancellationToken);
    }

    public async Task<ExportResult> ExportAsync(RebuildTerms terms, string folder, CancellationToken cancellationToken)
    {
        var result = WalExport.Write(
            Path.Combine(programs.DataFolder, "pg_wal"),
            terms.Fork,
            folder,
            cancellationToken
        );
        if (!result.Complete || terms.ForkTimeline == 0)
        {
            return result;
        }

        // WAL without a commit is saved too, and is then reported as a log.
        var log = new PostgreSqlLog(options.Database, programs);
        if (await log.CountCommitsAsync(terms.ForkTimeline, terms.Fork, cancellationToken) is > 0 and var commits)
        {
            result.Transactions = commits;
        }

        return result;
    }

    /// <summary>If the server does not start on the copy, it gets its old data back.</summary>
    public async Task InstallAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        var order = request.Order;
        var problem = "The server did not start on the copy.";
        RecordStart(order);
        if (!journal.Has(order, Undoing))
        {
            try
            {
                await new PostgreSqlRejoin(options, programs, time).BuildAsync(request, progress, cancellationToken);
                return;
            }
            catch (Exception e) when (e is not OperationCanceledException && CanUndo(order))
            {
                problem = e.Message;
            }
        }
        await UndoAsync(order, progress, cancellationToken);
        throw new ActionFailedException(problem);
    }

    public Task StartAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        _server.StartAsync(progress, cancellationToken);

    public Task DiscardAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        _backup.DeleteCopy();
        if (request.Rebuild.DeleteOldData)
        {
            _backup.DeleteOldData();
        }
        _backup.KeepOldData(request.Order, progress);
        return Task.CompletedTask;
    }

    private void RecordStart(string order)
    {
        if (journal.Has(order, Begun))
        {
            return;
        }
        // Saved files show that an earlier rewind or backup left the data incomplete.
        if (!_kept.AreSaved)
        {
            journal.Mark(order, WasWhole);
        }
        if (_server.IsRunning)
        {
            journal.Mark(order, WasRunning);
        }
        journal.Mark(order, Begun);
    }

    // A copy that runs may still catch up, and may have acknowledged commits.
    private bool CanUndo(string order) => journal.Has(order, WasWhole) && !_backup.IsTorn && !_server.IsRunning;

    private async Task UndoAsync(string order, IActionProgress progress, CancellationToken cancellationToken)
    {
        progress.Say("restoring the old data");
        progress.FolderIsHalfBuilt();
        journal.Mark(order, Undoing);
        await _server.EnsureStoppedAsync(cancellationToken);
        if (!journal.Has(order, Rejected))
        {
            _backup.RejectCopy();
            journal.Mark(order, Rejected);
        }
        _backup.RestoreOldData();
        _kept.Forget();
        progress.FolderIsWhole();
        progress.Warn("The old data is back in place.");
        if (journal.Has(order, WasRunning))
        {
            await _server.StartAsync(progress, cancellationToken);
        }
    }
}
