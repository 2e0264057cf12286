using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.MySql;

/// <summary>A rebuild of MySQL or MariaDB. If the server does not work on the copy, it gets its old data back.</summary>
internal sealed class MySqlReplacement(
    DatabaseOptions options,
    MySqlServer server,
    ICopyMethod method,
    BackupRestore backup,
    FileLayout layout,
    RebuildJournal journal,
    TimeProvider time
) : IDataReplacement
{
    private const int MostContents = 2000;
    private const int LeastFreeBytes = 4 << 20;
    private const string WasRunning = "was-running";
    private const string Stopped = "stopped";
    private const string Installed = "installed";
    private const string Undoing = "undoing";

    /// <summary>The files of all schemas that a new installation does not have.</summary>
    public static IEnumerable<string> UserFiles(string dataFolder) =>
        DataContents.Schemas(dataFolder).SelectMany(Folders.Entries).Where(path => Path.GetFileName(path) != "db.opt");

    // A MySQL schema has an empty directory if its tables are in a shared tablespace.
    public DataFacts Inspect() =>
        new()
        {
            HoldsData = options.MySql.IsMariaDb
                ? UserFiles(options.DataFolder).Any()
                : DataContents.Schemas(options.DataFolder).Any(),
            Bytes = Folders.Size(options.DataFolder, file => !FileLayout.IsNumbered(file.Name)),
            Contents = { DataContents.Names(options.DataFolder).Except(options.KeepFiles).Take(MostContents) },
        };

    public IEnumerable<(string Path, string Suffix)> FindOldData() => DataSwap.FindOldFolders(options, layout);

    public async Task CopyAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        layout.EnsureSupported();
        Folders.CreatePrivate(options.MySql.WorkFolder);
        if (!DurableFile.ShareMount(options.MySql.WorkFolder, options.DataFolder))
        {
            throw new ActionFailedException(
                "Set Database:WorkFolder to a directory on the mount of the data directory. Sandbox options in the agent's systemd unit can make it a separate mount."
            );
        }
        await server.EnsureStaysStoppedAsync(cancellationToken);
        var folder = SwapOf(request).Copy;
        await method.AbortAsync(cancellationToken);
        Folders.Delete(folder);
        try
        {
            await FillAsync(folder, request, progress, cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The running server shares the disk with the partial copy.
            await method.AbortAsync(cancellationToken);
            Folders.Delete(folder);
            throw;
        }

        DurableFile.SyncFileSystem(folder);
    }

    public Task<ExportResult> ExportAsync(RebuildTerms terms, string folder, CancellationToken cancellationToken) =>
        Task.FromResult(new BinlogExport(new(terms.SharedGtids), folder).Write(layout.BinaryLogs, cancellationToken));

    public async Task InstallAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        var problem = "The server did not work on the copy.";
        if (!journal.Has(request.Order, Undoing))
        {
            try
            {
                await SwitchAsync(request, progress, cancellationToken);
                progress.FolderIsWhole();
                return;
            }
            catch (Exception e) when (e is not OperationCanceledException && journal.Has(request.Order, Stopped))
            {
                var lacksAccount =
                    request.Rebuild.FromBackup
                    && e is ActionFailedException failure
                    && MySqlServer.IsLoginRefused(failure);
                problem = lacksAccount
                    ? $"The backup lacks the agent's current account or password. Use a newer backup, or omit --from-backup. {e.Message}"
                    : e.Message;
                journal.Mark(request.Order, Undoing);
            }
        }
        progress.Say("restoring the old data");
        await server.StopAsync(cancellationToken);
        SwapOf(request).Undo();
        progress.FolderIsWhole();
        progress.Warn("The old data is back in place.");
        if (journal.Has(request.Order, WasRunning))
        {
            await StartReadOnlyAsync(cancellationToken);
        }
        throw new ActionFailedException(problem);
    }

    public Task StartAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        StartReadOnlyAsync(cancellationToken);

    public async Task DiscardAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        var swap = SwapOf(request);
        foreach (var folder in swap.OldFolders)
        {
            // The export covers only what was logged.
            var unsaved =
                folder == swap.OldData
                    ? DataContents
                        .Names(folder)
                        .Where(name => !Path.Exists(Path.Combine(options.DataFolder, name)))
                        .ToList()
                    : [];
            if (unsaved.Count > 0)
            {
                progress.Warn(
                    $"The old data was kept in {folder}, because only it has {string.Join(", ", unsaved.Take(10))}. Delete it when you no longer need it."
                );
            }
            else if (request.Rebuild.DeleteOldData && journal.Has(request.Order, Installed))
            {
                Folders.Delete(folder);
            }
            else
            {
                progress.Warn($"The old data was kept in {folder}. Delete it when you no longer need it.");
            }
        }
        await method.AbortAsync(cancellationToken);
        Folders.Delete(swap.Copy);
    }

    private DataSwap SwapOf(ActRequest request) => new(options, layout, journal, request.Order);

    // The copying programs wait for space instead of failing.
    private async Task FillAsync(
        string folder,
        ActRequest request,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var copying = request.Rebuild.FromBackup
            ? RestoreAsync(folder, progress, stop.Token)
            : method.CopyAsync(request, folder, progress, stop.Token);
        var expected = request.Rebuild.ExpectedBytes;
        while (!copying.IsCompleted)
        {
            if (new DriveInfo(options.MySql.WorkFolder).AvailableFreeSpace < LeastFreeBytes)
            {
                await stop.CancelAsync();
                await Task.WhenAny(copying);
                throw new ActionFailedException(
                    $"The disk of {options.MySql.WorkFolder} is full, so the copy was deleted."
                );
            }

            var bytes = Folders.Size(folder, _ => true);
            progress.Say($"{bytes >> 20} MiB copied", expected > 0 ? (int)Math.Min(99, bytes * 100 / expected) : null);
            await Task.WhenAny(copying, Task.Delay(TimeSpan.FromSeconds(2), time, CancellationToken.None));
        }

        await copying;
    }

    private async Task RestoreAsync(string folder, IActionProgress progress, CancellationToken cancellationToken)
    {
        Folders.CreatePrivate(folder);
        await backup.RunAsync(folder, "ibdata1", progress, cancellationToken);
        await method.PrepareAsync(folder, progress, cancellationToken);
    }

    private async Task SwitchAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        if (journal.Has(request.Order, Installed))
        {
            return;
        }
        if (server.IsRunning && !journal.Has(request.Order, Stopped))
        {
            journal.Mark(request.Order, WasRunning);
        }
        progress.Say("stopping the server");
        await server.StopAsync(cancellationToken);
        journal.Mark(request.Order, Stopped);
        progress.FolderIsHalfBuilt();
        SwapOf(request).Install();
        progress.Say("starting the server");
        await StartReadOnlyAsync(cancellationToken);
        if (await method.HasWrittenAsync(cancellationToken))
        {
            throw new ActionFailedException(
                "The server wrote to the copy, which now differs from the primary. Check its scheduled events, its init_file and its clients."
            );
        }
        await method.ConfigureAsync(request.Rebuild.FromBackup, cancellationToken);
        journal.Mark(request.Order, Installed);
    }

    private async Task StartReadOnlyAsync(CancellationToken cancellationToken)
    {
        await server.StartAsync(cancellationToken);
        await server.QueryAsync("SET GLOBAL read_only = ON", options.ActionTimeout, cancellationToken);
    }
}
