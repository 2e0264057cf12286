using System.Text.RegularExpressions;

namespace Ham4Db.Agent.MySql;

/// <summary>
/// The file that names the version of MariaDB's system tables, which mariadb-backup does not copy. Without it, Debian's
/// start script runs mariadb-upgrade, which checks every table and rebuilds some that a power failure would then destroy.
/// </summary>
internal static partial class UpgradeMarker
{
    private static readonly string[] Markers = ["mariadb_upgrade_info", "mysql_upgrade_info"];
    private static readonly string[] BackupFiles = ["mariadb_backup_info", "xtrabackup_info"];

    [GeneratedRegex(
        @"^server_version = (?<version>\d+\.\d+\.\d+)",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex ServerVersion { get; }

    /// <summary>Gives a copy its donor's version, under the name that this installation uses.</summary>
    public static void Write(string copy, string dataFolder)
    {
        var marker = Array.Find(Markers, name => File.Exists(Path.Combine(dataFolder, name)));
        var description = BackupFiles.Select(name => Path.Combine(copy, name)).FirstOrDefault(File.Exists);
        if (marker is null || description is null || File.Exists(Path.Combine(copy, marker)))
        {
            return;
        }

        if (ServerVersion.Match(File.ReadAllText(description)) is { Success: true } found)
        {
            File.WriteAllText(Path.Combine(copy, marker), $"{found.Groups["version"].Value}-MariaDB");
        }
    }
}
