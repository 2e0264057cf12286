using System.Text.RegularExpressions;
using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Where an instance's postgresql.conf is: in the data folder, or elsewhere, as Debian has it in /etc/postgresql.</summary>
internal sealed partial class ServerConfiguration(DatabaseOptions options, string stateFolder)
{
    /// <summary>With what the server was started the last time; it writes this itself.</summary>
    public const string LastStart = "postmaster.opts";

    /// <summary>Starts clusters of Debian, with their own environment, options and log.</summary>
    private const string DebianProgram = "/usr/bin/pg_ctlcluster";

    /// <summary>The file; null where it is in the data folder.</summary>
    public string? File
    {
        get
        {
            if (options.ConfigFile.Length > 0)
            {
                return options.ConfigFile;
            }
            if (System.IO.File.Exists(Path.Combine(options.DataFolder, "postgresql.conf")))
            {
                return null;
            }
            // pg_rewind and base backups leave that file out: then there is a copy.
            foreach (
                var started in new[] { options.DataFolder, KeptFiles.FolderIn(stateFolder) }
                    .Select(folder => Path.Combine(folder, LastStart))
                    .Where(System.IO.File.Exists)
            )
            {
                if (FilePattern.Match(System.IO.File.ReadAllText(started)) is { Success: true } match)
                {
                    return match.Groups[1].Value;
                }
            }
            // /var/lib/postgresql/15/main is configured in /etc/postgresql/15/main.
            var (version, name) = (
                Path.GetFileName(Path.GetDirectoryName(options.DataFolder)),
                Path.GetFileName(options.DataFolder)
            );
            var debian = $"/etc/postgresql/{version}/{name}/postgresql.conf";
            return System.IO.File.Exists(debian) ? debian : null;
        }
    }

    public SettingFiles Settings => new(options.DataFolder, File);

    /// <summary>The environment of the last start.</summary>
    public Dictionary<string, string> ReadVariables() => new ServerEnvironment(stateFolder).Read();

    /// <summary>The program that starts the instance, and its arguments.</summary>
    /// <param name="seconds">How long it may wait until the instance answers.</param>
    public (string Program, IReadOnlyList<string> Arguments) StartWith(string seconds)
    {
        var file = File;
        if (
            file is not null
            && ClusterPattern.Match(file) is { Success: true } cluster
            && System.IO.File.Exists(DebianProgram)
        )
        {
            return (
                DebianProgram,
                [
                    "--skip-systemctl-redirect",
                    cluster.Groups["version"].Value,
                    cluster.Groups["name"].Value,
                    "start",
                    "--",
                    "-w",
                    "-t",
                    seconds,
                    "-s",
                ]
            );
        }
        // pg_ctl gives these options to a shell.
        var quoted = StartOptions.Select(word => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'").ToList();
        string[] elsewhere = quoted.Count == 0 ? [] : ["-o", string.Join(' ', quoted)];
        return (
            "pg_ctl",
            ["start", "-D", options.DataFolder, "-l", options.LogFile, .. elsewhere, "-w", "-t", seconds, "-s"]
        );
    }

    /// <summary>What pg_rewind has to be told; before version 15 it cannot be.</summary>
    public IReadOnlyList<string> ForRewind => File is { } file ? [$"--config-file={file}"] : [];

    /// <summary>The arguments with which <c>postgres</c> finds its configuration.</summary>
    public IReadOnlyList<string> ForServer => File is { } file ? ["-c", $"config_file={file}"] : [];

    /// <summary>The arguments of the next start, without the data directory.</summary>
    public IEnumerable<string> StartOptions => LastOptions().Concat(ForServer);

    // A port or other settings may exist only on the command line of the last start.
    private IEnumerable<string> LastOptions()
    {
        var path = new[] { options.DataFolder, KeptFiles.FolderIn(stateFolder) }
            .Select(folder => Path.Combine(folder, LastStart))
            .FirstOrDefault(System.IO.File.Exists);
        var text = path is null ? "" : System.IO.File.ReadAllText(path).TrimEnd();
        var first = text.IndexOf(" \"", StringComparison.Ordinal);
        var words = first < 0 || text.Length < first + 3 ? [] : text[(first + 2)..^1].Split("\" \"");
        var hasConfigFile = File is not null;
        var wasStandby = ControlFile.Read(options.DataFolder) is { IsStandby: true };
        for (var i = 0; i < words.Length; i++)
        {
            var isConfigFile =
                hasConfigFile
                && words[i..] is ["-c", var setting, ..]
                && setting.StartsWith("config_file=", StringComparison.Ordinal);
            if (words[i] == "-D" || isConfigFile)
            {
                i++;
                continue;
            }

            // A primary's recovery target is left over from a restore.
            var length = words[i..] is ["-c", _, ..] ? 2 : 1;
            if (!wasStandby && TargetPattern.IsMatch(words[i + length - 1]))
            {
                i += length - 1;
                continue;
            }
            yield return words[i];
        }
    }

    [GeneratedRegex("^(--|-c)?recovery[-_]target", RegexOptions.IgnoreCase, matchTimeoutMilliseconds: 1000)]
    private static partial Regex TargetPattern { get; }

    [GeneratedRegex("\"config_file=([^\"]+)\"", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex FilePattern { get; }

    [GeneratedRegex(
        @"/postgresql/(?<version>\d+)/(?<name>[^/]+)/postgresql\.conf$",
        RegexOptions.None,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex ClusterPattern { get; }
}
