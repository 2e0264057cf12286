using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.MySql;

/// <summary>Exchanges the files of a stopped server for a copy, and back. It only renames, and it resumes after an interruption.</summary>
internal sealed class DataSwap(DatabaseOptions options, FileLayout layout, RebuildJournal journal, string order)
{
    private const string OldPrefix = "ham4db-old-";
    private const string OldLogsPrefix = OldPrefix + "logs-";

    private const string StraySuffix = "-stray";
    private static readonly string[] OwnExtensions = [".cnf", ".pem", ".crt", ".key", ".enc", ".flag", ".err"];

    public string Copy => Path.Combine(options.MySql.WorkFolder, "ham4db-copy");

    public string OldData => Path.Combine(options.MySql.WorkFolder, OldPrefix + order);

    public IEnumerable<string> OldFolders => Places.Select(place => place.Aside).Where(Directory.Exists);

    // Old binary logs would bring the lost GTIDs back, so they are set aside wherever they are.
    private IEnumerable<(string Folder, string Aside)> Places =>
        layout
            .OuterLogFolders.Select(folder => (folder, Path.Combine(folder, OldLogsPrefix + order)))
            .Prepend((options.DataFolder, OldData));

    /// <summary>The old data and logs of all rebuilds, each with its order.</summary>
    public static IEnumerable<(string Path, string Suffix)> FindOldFolders(
        DatabaseOptions options,
        FileLayout layout
    ) =>
        layout
            .OuterLogFolders.SelectMany(folder => Folders.Named(folder, OldLogsPrefix))
            .Concat(Folders.Named(options.MySql.WorkFolder, OldPrefix))
            .Where(old => !old.Path.EndsWith(".rejected", StringComparison.Ordinal))
            .DistinctBy(old => old.Path, StringComparer.Ordinal);

    public void Install()
    {
        Once("emptied", SetAside);
        MoveInto(options.DataFolder, Folders.Entries(Copy).Where(path => !IsOwn(path)));
        DurableFile.SyncFileSystem(options.DataFolder);
    }

    public void Undo()
    {
        // Before this mark, whatever is in place is old data.
        if (journal.Has(order, "emptied"))
        {
            Once("rejected", (folder, aside) => SetAside(folder, aside + ".rejected"));
        }
        Once("restored", PutBack);
        foreach (var aside in OldFolders)
        {
            Directory.Delete(aside);
        }
        foreach (var (_, aside) in Places)
        {
            Folders.Delete(aside + ".rejected");
        }
    }

    internal static void MoveInto(string folder, IEnumerable<string> entries)
    {
        try
        {
            Folders.MoveInto(folder, entries);
        }
        catch (IOException e)
        {
            throw new IOException(
                $"{e.Message} Check that Database:WorkFolder and the data share a mount that is not an overlay.",
                e
            );
        }
    }

    private void SetAside(string folder, string aside)
    {
        MoveNamesakesAway(folder, Folders.Entries(aside));
        MoveInto(aside, FilesIn(folder));
    }

    private void PutBack(string folder, string aside)
    {
        MoveNamesakesAway(folder, Folders.Entries(aside));
        MoveInto(folder, Folders.Entries(aside));
    }

    // After a power failure, systemd starts the server on the incomplete directory, and the server creates what it misses.
    private void MoveNamesakesAway(string folder, string[] entries)
    {
        var aside = Places.First(place => place.Folder == folder).Aside;
        var unused = Enumerable
            .Range(1, int.MaxValue)
            .Select(number => Path.Combine(aside + StraySuffix, $"{number}"))
            .First(path => !Path.Exists(path));
        MoveInto(unused, entries.Select(entry => Path.Combine(folder, Path.GetFileName(entry))).Where(Path.Exists));
    }

    private void Once(string mark, Action<string, string> move)
    {
        if (journal.Has(order, mark))
        {
            return;
        }
        foreach (var (folder, aside) in Places)
        {
            move(folder, aside);
            DurableFile.SyncFileSystem(folder);
        }
        journal.Mark(order, mark);
    }

    private IEnumerable<string> FilesIn(string folder) =>
        folder == options.DataFolder ? Folders.Entries(folder).Where(path => !IsOwn(path)) : layout.LogFilesIn(folder);

    // With a new auto.cnf the server gets a new UUID, and never reuses the GTIDs of its lost transactions.
    private bool IsOwn(string path) =>
        Path.GetFileName(path) switch
        {
            "auto.cnf" => false,
            "lost+found" => true,
            var name => options.KeepFiles.Contains(name) || OwnExtensions.Contains(Path.GetExtension(name)),
        };
}
