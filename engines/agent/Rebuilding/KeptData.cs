using System.Globalization;
using System.Text;
using Grpc.Core;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Rebuilding;

/// <summary>
/// The exports and the former data directories on this host. Each may hold the last copy of a row, so it is deleted only
/// after an operator has acknowledged it.
/// </summary>
internal sealed class KeptData(AgentOptions options, IDataReplacement data, RebuildJournal journal, TimeProvider time)
{
    private const string AcknowledgmentFile = ".ham4db-acknowledged";
    private const string Deleting = ".deleting";
    private const int MostKeepDays = 3650;

    private readonly Lock _lock = new();

    private IEnumerable<KeptFolder> All =>
        Folders
            .Named(Path.Combine(options.StateFolder, "exports"), prefix: "")
            .Where(export => !export.Path.EndsWith(".partial", StringComparison.Ordinal))
            .Select(export => Describe(export.Path, export.Suffix, isExport: true))
            .Concat(data.FindOldData().Select(old => Describe(old.Path, old.Suffix, isExport: false)));

    // A rebuild that has not ended may still put its old data back.
    private IEnumerable<KeptFolder> Settled =>
        All.Where(folder => !IsBeingDeleted(folder) && (folder.IsExport || !journal.IsOpen(folder.Order)));

    public KeptDataList List()
    {
        lock (_lock)
        {
            var folders = Settled.OrderBy(folder => folder.CreatedAtUnixMs).ToList();
            foreach (var folder in folders)
            {
                folder.Bytes = Folders.Size(folder.Path, file => file.Name != AcknowledgmentFile);
            }

            return new() { Folders = { folders } };
        }
    }

    /// <exception cref="RpcException">The request names something else, or the disk refuses the write.</exception>
    public void Acknowledge(KeptDataAcknowledgment request)
    {
        if (request.KeepDays > MostKeepDays)
        {
            throw new RpcException(new(StatusCode.InvalidArgument, $"'keep_days' is above {MostKeepDays}."));
        }

        lock (_lock)
        {
            if (request.Paths.Except(Settled.Select(folder => folder.Path), StringComparer.Ordinal).Any())
            {
                throw new RpcException(new(StatusCode.NotFound, "A path is neither an export nor kept data."));
            }

            var deleteAt = time.GetUtcNow().AddDays(request.KeepDays).ToUnixTimeMilliseconds();
            foreach (var path in request.Paths)
            {
                WriteAcknowledgment(path, deleteAt);
            }
        }
    }

    /// <summary>Deletes what was acknowledged and has expired, and finishes an interrupted deletion.</summary>
    /// <returns>The directories that were deleted.</returns>
    public List<string> DeleteExpired()
    {
        lock (_lock)
        {
            var now = time.GetUtcNow().ToUnixTimeMilliseconds();
            var expired = Settled.Where(folder => folder.HasDeleteAtUnixMs && folder.DeleteAtUnixMs <= now).ToList();

            // A partly deleted directory must not look like an export that can still be read.
            foreach (var folder in expired)
            {
                Directory.Move(folder.Path, folder.Path + Deleting);
            }

            foreach (var folder in All.Where(IsBeingDeleted).ToList())
            {
                Folders.Delete(folder.Path);
            }

            return [.. expired.Select(folder => folder.Path)];
        }
    }

    private static bool IsBeingDeleted(KeptFolder folder) => folder.Path.EndsWith(Deleting, StringComparison.Ordinal);

    private static KeptFolder Describe(string path, string order, bool isExport)
    {
        var folder = new KeptFolder
        {
            Order = order,
            Path = path,
            IsExport = isExport,
            CreatedAtUnixMs = new DateTimeOffset(Directory.GetLastWriteTimeUtc(path)).ToUnixTimeMilliseconds(),
        };
        if (ReadAcknowledgment(path) is { } deleteAt)
        {
            folder.DeleteAtUnixMs = deleteAt;
        }

        return folder;
    }

    // The file names its directory, so it does not count in one that was put back into use and set aside again.
    private static long? ReadAcknowledgment(string path)
    {
        var file = Path.Combine(path, AcknowledgmentFile);
        return
            File.Exists(file)
            && File.ReadAllLines(file) is [var acknowledged, var text]
            && acknowledged == path
            && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var deleteAt)
            ? deleteAt
            : null;
    }

    private static void WriteAcknowledgment(string path, long deleteAt)
    {
        try
        {
            var createdAt = Directory.GetLastWriteTimeUtc(path);
            var text = string.Create(CultureInfo.InvariantCulture, $"{path}\n{deleteAt}\n");
            DurableFile.Write(Path.Combine(path, AcknowledgmentFile), Encoding.UTF8.GetBytes(text));
            Directory.SetLastWriteTimeUtc(path, createdAt);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RpcException(
                new(StatusCode.FailedPrecondition, $"{e.Message} If the disk is full, delete {path} by hand.")
            );
        }
    }
}
