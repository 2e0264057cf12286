using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.MySql;

/// <summary>Tells what users have put into a data directory from the server's own files.</summary>
internal static class DataContents
{
    private static readonly string[] ServerPrefixes =
    [
        ".",
        "#",
        "ib",
        "undo",
        "aria_log",
        "ddl_",
        "xtrabackup_",
        "mariadb_",
        "mysql_upgrade_",
        "ham4db-",
        "private_key",
        "public_key",
    ];

    private static readonly string[] ServerExtensions =
    [
        ".cnf",
        ".pem",
        ".crt",
        ".key",
        ".enc",
        ".flag",
        ".err",
        ".log",
        ".pid",
        ".sock",
        ".lock",
        ".index",
        ".idx",
        ".info",
        ".state",
        ".dblwr",
    ];

    /// <summary>The directories of the schemas that a new installation does not have.</summary>
    public static IEnumerable<string> Schemas(string dataFolder) =>
        Folders
            .Entries(dataFolder)
            .Where(Directory.Exists)
            .Where(path =>
                Path.GetFileName(path)
                    is not ("mysql" or "sys" or "performance_schema" or "lost+found" or ['#' or '.', ..])
            );

    /// <summary>The names of the schemas that have files, and of the files that the server did not write.</summary>
    public static IEnumerable<string> Names(string dataFolder) =>
        Schemas(dataFolder)
            .Where(schema => Folders.Entries(schema).Any(path => Path.GetFileName(path) != "db.opt"))
            .Concat(Folders.Entries(dataFolder).Where(IsForeignFile))
            .Select(path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal);

    private static bool IsForeignFile(string path)
    {
        var name = Path.GetFileName(path);
        return new FileInfo(path) is { Exists: true, Length: > 0 }
            && name != "mysql.ibd"
            && !FileLayout.IsNumbered(name)
            && !ServerExtensions.Contains(Path.GetExtension(name))
            && !Array.Exists(ServerPrefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));
    }
}
