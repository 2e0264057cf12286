using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>
/// The settings that Ham4Db only proposes: those of the primary, and what a binary log would otherwise break. Their file
/// is read first, so that any later edit of another file outranks them.
/// </summary>
internal sealed class MySqlDefaults(MySqlHost host, IReadOnlyDictionary<string, string> running)
{
    // With a binary log, only SUPER could create a trigger or a function. Row-based logging makes that safe.
    private const string Trust = "log_bin_trust_function_creators";
    private const string Comment = "Ham4Db's defaults for this server. Every other option file outranks them.";

    // The packages' own files set these.
    private static readonly string[] Packaged = ["character_set_server", "collation_server"];

    private string File => Path.Combine(OptionFolders.FirstBeside(host.OptionFolder), "00-ham4db-defaults.cnf");

    // Earlier releases wrote the primary's settings where they outranked the user's files.
    private string FormerFile => Path.Combine(host.OptionFolder, "zy-ham4db-inherited.cnf");

    /// <summary>What <see cref="EnsureAsync"/> would change.</summary>
    public IEnumerable<string> FindChanges(bool isOurs) => isOurs && !Read().ContainsKey(Trust) ? [$"{Trust}=ON"] : [];

    /// <param name="isOurs">Ham4Db has turned the binary log on.</param>
    public async Task EnsureAsync(bool isOurs)
    {
        var former = Inheritable(OptionLines.Read(ForeignFiles.ReadUnlinked(FormerFile)));
        var isNew = FindChanges(isOurs).Any();
        if (!isNew && !Path.Exists(FormerFile))
        {
            return;
        }

        if (isNew && running.ContainsKey(Trust))
        {
            await host.QueryAsync($"SET GLOBAL {Trust} = ON");
        }

        await WriteAsync(former.Concat(Inheritable(Read())), isOurs);
        await OptionFolders.DisableAsync(host.OptionFolder, former.Where(setting => Packaged.Contains(setting.Key)));
        System.IO.File.Delete(FormerFile);
    }

    /// <summary>Gives a new replica those of the primary's settings in which it differs.</summary>
    public async Task InheritAsync(SharedSettings primary)
    {
        // A repeated request finds the server running with them.
        var earlier = Read();
        var differing = Inheritable(primary.Inherited)
            .Where(setting => primary.Chosen?.Values.ContainsKey(setting.Key) != true)
            .Where(setting =>
                earlier.ContainsKey(setting.Key) || running.GetValueOrDefault(setting.Key) != setting.Value
            )
            .ToList();
        await WriteAsync(differing, isOurs: true);
        await OptionFolders.DisableAsync(host.OptionFolder, differing);
    }

    /// <summary>Anything unknown is left out, because root writes it.</summary>
    internal static List<KeyValuePair<string, string>> Inheritable(
        IEnumerable<KeyValuePair<string, string>> settings
    ) =>
        [
            .. settings.Where(setting =>
                MySqlSettings.Inherited.Contains(setting.Key) && ForeignText.IsWord(setting.Value)
            ),
        ];

    private Dictionary<string, string> Read() => OptionLines.Read(ForeignFiles.ReadUnlinked(File));

    private Task<bool> WriteAsync(IEnumerable<KeyValuePair<string, string>> inherited, bool isOurs)
    {
        var settings = inherited.DistinctBy(setting => setting.Key);
        return SystemSetup.WriteAsync(
            File,
            OptionLines.Write(Comment, isOurs ? settings.Append(new(Trust, "ON")) : settings),
            SystemSetup.ForAll
        );
    }
}
