using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Finds PostgreSQL's server programs, which Debian's and PGDG's packages keep off the PATH.</summary>
internal static class PostgreSqlTools
{
    private static readonly string[] Needed =
    [
        "postgres",
        "pg_ctl",
        "psql",
        "pg_waldump",
        "pg_rewind",
        "pg_basebackup",
    ];

    /// <summary>The needed programs that are not in a directory. An empty name stands for the PATH.</summary>
    public static string[] FindMissing(string binFolder) =>
        [.. Needed.Where(program => !DatabasePrograms.IsIn(binFolder, program))];

    /// <summary>The package's directory for the data's version; empty if there is none or the PATH has every program.</summary>
    public static string FindFolder(string dataFolder)
    {
        if (FindMissing("").Length == 0)
        {
            return "";
        }

        var version = ReadVersion(dataFolder);
        if (!version.All(char.IsAsciiDigit))
        {
            return "";
        }

        string[] folders = [$"/usr/lib/postgresql/{version}/bin", $"/usr/pgsql-{version}/bin"];
        return Array.Find(folders, folder => DatabasePrograms.IsIn(folder, "pg_ctl")) ?? "";
    }

    private static string ReadVersion(string dataFolder)
    {
        try
        {
            return File.ReadAllText(Path.Combine(dataFolder, "PG_VERSION")).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // An interrupted rebuild can leave no data directory. Both packages name its parent after the version.
            return Path.GetFileName(Path.GetDirectoryName(dataFolder)) ?? "";
        }
    }
}
