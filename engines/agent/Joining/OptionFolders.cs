using Ham4Db.Agent.MySql;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>Where a MySQL or MariaDB server reads its option files.</summary>
internal static class OptionFolders
{
    private const string Last = "ham4db.d";
    private const string First = "ham4db-defaults.d";

    /// <summary>The file that is read last; null if the package has none.</summary>
    private static string? MainFile => Array.FindLast(StartOptions.DefaultFiles, File.Exists);

    /// <summary>The directory for the settings that outrank the user's; null if the server reads no option file.</summary>
    public static string? Choose(string product)
    {
        string[] usual = [$"/etc/mysql/{product}.conf.d", "/etc/mysql/conf.d", "/etc/my.cnf.d"];
        var included = FindIncluded();
        return Array.Find(usual, folder => included.Contains(folder) && Directory.Exists(folder))
            ?? MainFile switch
            {
                null => null,
                "/etc/my.cnf" => $"/etc/my.cnf.d/{Last}",
                _ => $"/etc/mysql/{Last}",
            };
    }

    /// <summary>The directory whose files are read before those of the chosen one.</summary>
    public static string FirstBeside(string folder)
    {
        var sibling = Path.Combine(Path.GetDirectoryName(folder)!, Path.GetFileName(folder) == Last ? First : "conf.d");
        return FindIncluded().Contains(sibling) && Directory.Exists(sibling) ? sibling : folder;
    }

    /// <summary>
    /// The RPMs of MySQL and Percona Server include no directory. Ham4Db then adds its own, because including the package's
    /// could bring forgotten files into effect.
    /// </summary>
    public static async Task IncludeAsync(string folder)
    {
        if (FindIncluded().Contains(folder))
        {
            return;
        }

        var main = File.ResolveLinkTarget(MainFile!, returnFinalTarget: true)?.FullName ?? MainFile!;
        if (!ForeignFiles.IsRootsOwn(main) || !ForeignFiles.IsRootsOwn(Path.GetDirectoryName(MainFile)!))
        {
            throw new JoinException(
                $"{MainFile} includes no directory of option files, and root does not own it. Add '!includedir /etc/my.cnf.d' to it, and create that directory."
            );
        }

        var first = Path.Combine(Path.GetDirectoryName(folder)!, First);
        await SystemSetup.RunAsync("install", "-d", "-m", "0755", first, folder);
        var text = (await File.ReadAllTextAsync(main)).TrimEnd();
        await SystemSetup.RewriteAsync(main, $"!includedir {first}\n{text}\n\n!includedir {folder}\n");
    }

    /// <summary>Turns the lines into comments with which the host's own files would give variables other values.</summary>
    public static async Task DisableAsync(string folder, IEnumerable<KeyValuePair<string, string>> variables)
    {
        var options = variables
            .DistinctBy(variable => OptionLines.OptionOf(variable.Key))
            .ToDictionary(variable => OptionLines.OptionOf(variable.Key), variable => variable.Value);
        var files = new[] { FirstBeside(folder), folder }
            .Distinct()
            .SelectMany(place => Directory.GetFiles(place, "*.cnf"))
            .Concat(StartOptions.DefaultFiles)
            .Where(file => !Path.GetFileName(file).Contains("ham4db", StringComparison.Ordinal));
        foreach (var file in files.Where(ForeignFiles.IsRootsOwn))
        {
            var text = await File.ReadAllTextAsync(file);
            await SystemSetup.RewriteAsync(file, Disable(text, options));
        }
    }

    internal static string Disable(string text, IReadOnlyDictionary<string, string> options)
    {
        var lines = text.Split('\n');
        var isServerGroup = false;
        for (var index = 0; index < lines.Length; index++)
        {
            var line = lines[index].Split('#')[0].Trim();
            isServerGroup = line.StartsWith('[') ? StartOptions.IsServerGroup(line) : isServerGroup;
            var (name, value) = StartOptions.Parse(line);
            if (isServerGroup && options.TryGetValue(name, out var wanted) && wanted != value)
            {
                lines[index] = $"# {lines[index]}  # Ham4Db has given this server the primary's value.";
            }
        }

        return string.Join('\n', lines);
    }

    private static List<string> FindIncluded() =>
        [
            .. StartOptions
                .DefaultFiles.Where(File.Exists)
                .SelectMany(file =>
                {
                    ForeignFiles.EnsurePlain(file);
                    return File.ReadAllLines(file);
                })
                .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
                .Where(words => words is ["!includedir", _])
                .Select(words => words[1].TrimEnd('/')),
        ];
}
