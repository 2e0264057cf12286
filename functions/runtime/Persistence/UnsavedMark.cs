namespace Ham4Db.Runtime.Persistence;

/// <summary>
/// Tells the next process that work continued in memory, so that runtime.db would repeat steps that are done. It is an
/// empty file that changes its name, because a full disk may allow nothing else.
/// </summary>
internal sealed class UnsavedMark(string folder)
{
    private readonly string saved = Path.Combine(folder, "runtime.saved");
    private readonly string unsaved = Path.Combine(folder, "runtime.unsaved");
    private bool isSet;

    /// <summary>Discards the work that a marked file has. The service then settles it as after a restore.</summary>
    public void Settle(SqlSession session)
    {
        isSet = File.Exists(unsaved);
        if (isSet)
        {
            session.Execute(StoreSchema.DiscardWork);
            Clear();
        }
        DataFolderLock.MakeOwn(saved);
    }

    /// <returns>False if the directory is read-only.</returns>
    public bool TrySet() => isSet = isSet || TryRename(saved, unsaved);

    public void Clear() => isSet = isSet && !TryRename(unsaved, saved);

    private static bool TryRename(string from, string to)
    {
        try
        {
            using var file = new FileStream(from, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Delete);
            File.Move(from, to, overwrite: true);
            file.Flush(flushToDisk: true);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
