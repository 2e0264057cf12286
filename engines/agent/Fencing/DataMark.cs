using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Fencing;

/// <summary>
/// An empty file in the data directory whose modification time the agent advances. A restore either brings back an
/// earlier time or sets one of its own. The simulator replaces it.
/// </summary>
internal class DataMark(DatabaseOptions options)
{
    private readonly string _path = Path.Combine(options.DataFolder, "ham4db.mark");

    /// <summary>Null if the data has never had a mark, as after pg_upgrade, or if an archive recovery will complete it.</summary>
    public virtual DateTime? Read() =>
        File.Exists(_path) && !File.Exists(Path.Combine(options.DataFolder, "recovery.signal"))
            ? File.GetLastWriteTimeUtc(_path)
            : null;

    public virtual void Write(DateTime time)
    {
        if (!File.Exists(_path))
        {
            // A backup tool may read the data directory as a member of its group.
            DurableFile.Write(_path, [], DurableFile.Private | UnixFileMode.GroupRead);
        }

        File.SetLastWriteTimeUtc(_path, time);

        // A volume that fails and returns must not look restored.
        using var file = File.OpenHandle(_path);
        RandomAccess.FlushToDisk(file);
    }
}
