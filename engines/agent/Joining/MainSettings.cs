using System.Text;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Joining;

/// <summary>Changes a setting of PostgreSQL where its owner would, so that any later edit outranks it.</summary>
internal static class MainSettings
{
    /// <summary>Replaces the line that is in effect, or else adds one at the top of postgresql.conf.</summary>
    /// <returns>False if only ALTER SYSTEM can change the setting.</returns>
    public static bool TrySet(Dictionary<string, PostgreSqlSetting> running, string name, string value)
    {
        var file = running[name].File is { Length: > 0 } source ? source : running["config_file"].Value;
        if (Path.GetFileName(file) == SettingFiles.Automatic || new FileInfo(file).LinkTarget is not null)
        {
            return false;
        }

        try
        {
            // Latin-1 preserves the bytes of the other lines, whatever their encoding is.
            List<string> lines = [.. File.ReadAllLines(file, Encoding.Latin1)];
            var index = lines.FindLastIndex(line => SettingFiles.Sets(line, name));
            if (index >= 0)
            {
                lines.RemoveAt(index);
            }

            lines.Insert(Math.Max(index, 0), $"{SettingFiles.LineOf(name, value)}  # Ham4Db's default");
            var text = string.Concat(lines.Select(line => line + "\n"));
            DurableFile.Write(file, Encoding.Latin1.GetBytes(text), File.GetUnixFileMode(file));
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
