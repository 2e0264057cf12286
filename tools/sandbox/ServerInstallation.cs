using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Ham4Db.Topologies;

/// <summary>A server program that can be started, installed in the system or unpacked in a folder.</summary>
/// <param name="Command">Program and first arguments: the unpacked loader and library path, if any, then the server.</param>
/// <param name="UnpackedRoot">Folder that the packages were unpacked in; null for one of the system.</param>
internal sealed partial record ServerInstallation(
    ServerFlavor Flavor,
    Version Version,
    IReadOnlyList<string> Command,
    string? UnpackedRoot
)
{
    // Each program is asked once, not for each topology.
    private static readonly ConcurrentDictionary<string, string> VersionTexts = new(StringComparer.Ordinal);

    /// <summary>Configuration lines that tell an unpacked server where its files are; one of the system knows.</summary>
    public IEnumerable<string> LocationSettings =>
        UnpackedRoot is null
            ? []
            :
            [
                $"basedir={Programs}",
                $"lc-messages-dir={ShareFolder}",
                $"character-sets-dir={ShareFolder}/charsets",
                $"plugin-dir={Programs}/lib/{(Flavor.CondaPackage is null ? "mysql/" : "")}plugin",
            ];

    /// <summary>Folder of messages, character sets and the SQL files that make MariaDB's system tables, which has a name of its own from Debian 13 on.</summary>
    public string ShareFolder =>
        new[] { "mariadb", "mysql" }
            .Select(name => $"{Programs}/share/{name}")
            .First(folder => Directory.Exists(folder) || folder.EndsWith("mysql", StringComparison.Ordinal));

    private string Programs => Flavor.CondaPackage is null ? $"{UnpackedRoot}/usr" : UnpackedRoot!;

    /// <returns>Null when the system has no such server.</returns>
    public static async Task<ServerInstallation?> FindInSystemAsync(
        ServerFlavor flavor,
        CancellationToken cancellationToken
    )
    {
        var name = flavor.IsMariaDb ? "mariadbd" : "mysqld";
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(
            ':',
            StringSplitOptions.RemoveEmptyEntries
        );
        var program = folders
            .Append("/usr/sbin")
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(File.Exists);
        return program is null ? null : await ReadAsync(flavor, [program], null, cancellationToken);
    }

    /// <param name="flavor">Which server it is to be.</param>
    /// <param name="folder">What conda-forge's package was installed in.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async Task<ServerInstallation> FindInPackageAsync(
        ServerFlavor flavor,
        string folder,
        CancellationToken cancellationToken
    ) =>
        await ReadAsync(flavor, [$"{folder}/bin/mysqld"], folder, cancellationToken)
        ?? throw new TopologyException(
            $"The server installed in {folder} is not {flavor}; remove that folder and try again."
        );

    public static async Task<ServerInstallation> FindUnpackedAsync(
        ServerFlavor flavor,
        string root,
        CancellationToken cancellationToken
    )
    {
        // The loader and the libraries of the same archive: the host's C library may be older than the server needs.
        var loader = new[] { "lib", "usr/lib" }
            .Select(folder => Path.Combine(root, folder))
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateDirectories(folder, "*-linux-gnu*"))
            .SelectMany(folder => Directory.EnumerateFiles(folder, "ld-linux*"))
            .FirstOrDefault()
            ?? throw new TopologyException(
                $"The packages unpacked in {root} hold no program loader; remove that folder and try again."
            );
        var triplet = Path.GetFileName(Path.GetDirectoryName(loader));
        string[] command =
        [
            loader,
            "--library-path",
            $"{root}/usr/lib/{triplet}:{root}/lib/{triplet}",
            $"{root}/usr/sbin/{(flavor.IsMariaDb ? "mariadbd" : "mysqld")}",
        ];
        return await ReadAsync(flavor, command, root, cancellationToken)
            ?? throw new TopologyException(
                $"The server unpacked in {root} is not {flavor}; remove that folder and try again."
            );
    }

    private static async Task<ServerInstallation?> ReadAsync(
        ServerFlavor flavor,
        string[] command,
        string? root,
        CancellationToken cancellationToken
    )
    {
        if (!VersionTexts.TryGetValue(command[^1], out var text))
        {
            text = VersionTexts[command[^1]] = await Shell.RunAsync(
                command[0],
                [.. command[1..], "--no-defaults", "--version"],
                cancellationToken
            );
        }
        var match = VersionPattern.Match(text);
        var isMariaDb = text.Contains("MariaDB", StringComparison.Ordinal);
        return match.Success && isMariaDb == flavor.IsMariaDb
            ? new ServerInstallation(flavor, Version.Parse(match.Groups[1].Value), command, root)
            : null;
    }

    [GeneratedRegex(@"Ver (\d+\.\d+\.\d+)", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex VersionPattern { get; }
}
