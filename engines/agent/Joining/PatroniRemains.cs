using System.Text;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Joining;

/// <summary>What Patroni leaves on a host when it is stopped.</summary>
internal static class PatroniRemains
{
    /// <summary>Any client can choose its application_name, so only superusers count.</summary>
    public const string FindSessions = """
        SELECT pid FROM pg_stat_activity JOIN pg_roles account ON account.oid = usesysid
        WHERE rolsuper AND application_name IN ('Patroni', 'Patroni heartbeat', 'Patroni restapi')
        """;

    private const string BaseFile = "postgresql.base.conf";
    private const string EnabledUnits = "/etc/systemd/system/multi-user.target.wants";

    /// <summary>Why Patroni could still decide the roles.</summary>
    public static IEnumerable<string> FindObstacles(bool isConnected)
    {
        if (isConnected)
        {
            yield return "Patroni is running. Run 'patronictl pause --wait', so that PostgreSQL keeps running, and then stop Patroni on every host.";
        }

        var units = Directory.Exists(EnabledUnits) ? Directory.GetFiles(EnabledUnits, "patroni*.service") : [];
        units = Array.FindAll(units, WouldStart);
        if (units.Length > 0)
        {
            yield return $"Patroni would start at the next boot. Run 'systemctl disable {string.Join(' ', units.Select(Path.GetFileName))}'.";
        }
    }

    /// <summary>
    /// Makes one postgresql.conf of Patroni's two files, with the same settings. Managers take that pair as a sign that
    /// Patroni is in charge, and a Patroni that returns splits the file again.
    /// </summary>
    public static void MergeSettings(string mainFile)
    {
        var folder = Path.GetDirectoryName(mainFile)!;
        var baseFile = Path.Combine(folder, BaseFile);

        // Latin-1 preserves the bytes of every line, whatever their encoding is.
        var lines = File.ReadAllLines(mainFile, Encoding.Latin1);
        var index = Array.IndexOf(lines, $"include '{BaseFile}'");
        if (index < 0 || !Array.TrueForAll(lines[..index], line => line.StartsWith('#')))
        {
            return;
        }

        StartAtBoot(Path.Combine(folder, "start.conf"));
        Replace(
            mainFile,
            [.. File.ReadAllLines(baseFile, Encoding.Latin1), "", "# From Patroni:", .. lines[(index + 1)..]]
        );
        File.Move(baseFile, $"{baseFile}.before-ham4db", overwrite: true);
    }

    // Debian enables patroni.service with the package, but that unit does nothing without its configuration file.
    private static bool WouldStart(string unitFile)
    {
        const string Condition = "ConditionPathExists=";
        try
        {
            return File.ReadLines(unitFile)
                .Where(line => line.StartsWith($"{Condition}/", StringComparison.Ordinal) && !line.Contains('%'))
                .All(line => Path.Exists(line[Condition.Length..]));
        }
        catch (FileNotFoundException)
        {
            // The package was removed.
            return false;
        }
        catch (UnauthorizedAccessException)
        {
            return true;
        }
    }

    // Debian's Patroni creates clusters that only it starts.
    private static void StartAtBoot(string startFile)
    {
        if (File.Exists(startFile))
        {
            Replace(
                startFile,
                File.ReadAllLines(startFile, Encoding.Latin1).Select(line => line == "manual" ? "auto" : line)
            );
        }
    }

    private static void Replace(string path, IEnumerable<string> lines) =>
        DurableFile.Write(
            path,
            Encoding.Latin1.GetBytes(string.Concat(lines.Select(line => line + "\n"))),
            File.GetUnixFileMode(path)
        );
}
