using System.Text;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Rebuilding;

/// <summary>Records on disk how far each rebuild has come.</summary>
internal sealed class RebuildJournal(AgentOptions options)
{
    /// <summary>The mark of a rebuild that has ended. It refuses the late requests of that rebuild.</summary>
    public const string Closed = "closed";

    // No request arrives this many rebuilds late.
    private const int MostOrders = 20;

    private readonly string _folder = Path.Combine(options.StateFolder, "rebuilds");

    /// <summary>The order that owns the copy. There is room for only one copy.</summary>
    public string Owner => File.Exists(OwnerFile) ? File.ReadAllText(OwnerFile) : "";

    /// <summary>The latest export of the present data was incomplete.</summary>
    public bool HasUnsavedData => File.Exists(UnsavedFile);

    private string UnsavedFile => Path.Combine(_folder, "unsaved");

    private string OwnerFile => Path.Combine(_folder, "owner");

    public bool Has(string order, string mark) => File.Exists(PathOf(order, mark));

    /// <summary>Whether the rebuild owns the copy and has not ended.</summary>
    public bool IsOpen(string order) => Owner == order && !Has(order, Closed);

    /// <summary>Forgets all but the latest rebuilds.</summary>
    public void Trim()
    {
        var old = Folders
            .Entries(_folder)
            .Where(Path.HasExtension)
            .GroupBy(Path.GetFileNameWithoutExtension, StringComparer.Ordinal)
            .Where(marks => marks.Key != Owner)
            .OrderByDescending(marks => marks.Max(File.GetLastWriteTimeUtc))
            .Skip(MostOrders);
        foreach (var mark in old.SelectMany(marks => marks))
        {
            File.Delete(mark);
        }
    }

    public void Mark(string order, string mark) => Write(PathOf(order, mark), "");

    public void Unmark(string order, string mark) => File.Delete(PathOf(order, mark));

    public void Claim(string order) => Write(OwnerFile, order);

    /// <summary>Whether a build belongs to the order of the incomplete export. Operation IDs begin with their order.</summary>
    public bool HasUnsavedDataFor(string operationId) =>
        HasUnsavedData && operationId.StartsWith(File.ReadAllText(UnsavedFile), StringComparison.Ordinal);

    public void MarkUnsavedData(string order) => Write(UnsavedFile, order);

    public void ForgetUnsavedData()
    {
        if (HasUnsavedData)
        {
            File.Delete(UnsavedFile);
        }
    }

    private string PathOf(string order, string mark) => Path.Combine(_folder, $"{order}.{mark}");

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(_folder);
        DurableFile.Write(path, Encoding.UTF8.GetBytes(text));
    }
}
