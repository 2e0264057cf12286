using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Fencing;

/// <summary>
/// An empty file in the data directory whose modification time the agent advances. A restore either brings back an
/// earlier time or sets one of its own. The simulator replaces it.
/// </summary>
internal class DataMark(DatabaseOptions options)
{
    private static readonly string[] RecoveryFiles = ["recovery.signal", "recovery.conf"];

    private readonly string _path = Path.Combine(options.DataFolder, "ham4db.mark");

    private string? _version;

    /// <summary>
    /// The mark's time, or the earliest time for a backup that is older than the mark. Null after pg_upgrade, or if an
    /// archive recovery will complete the data.
    /// </summary>
    public virtual DateTime? Read()
    {
        if (RecoveryFiles.Any(name => File.Exists(Path.Combine(options.DataFolder, name))))
        {
            return null;
        }

        if (File.Exists(_path))
        {
            return File.GetLastWriteTimeUtc(_path);
        }

        return _version is not null && ReadVersion() == _version ? DateTime.MinValue : null;
    }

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
        _version = ReadVersion();
    }

    private string? ReadVersion()
    {
        var path = Path.Combine(options.DataFolder, "PG_VERSION");
        return File.Exists(path) ? File.ReadAllText(path) : null;
    }
}
