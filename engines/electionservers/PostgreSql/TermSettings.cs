using System.Text;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.ElectionServers.PostgreSql;

/// <summary>
/// The settings of a server's role, which end with its process. They are included through a link into that process's
/// <c>/proc</c> directory, so a server starts inert however it is started. Neither file is in the data directory, so a
/// backup that is restored elsewhere is a plain server.
/// </summary>
/// <param name="folder">A directory outside the data directory that belongs to the server's account.</param>
/// <param name="inert">The settings with which a server starts; null for those of PostgreSQL.</param>
public sealed class TermSettings(string folder, IReadOnlyDictionary<string, string>? inert = null)
{
    /// <summary>A standby name that no server has. Unlike read-only mode, no client can override it.</summary>
    internal const string Nobody = "ham4db_nobody";

    private static readonly Dictionary<string, string> Inert = new()
    {
        ["synchronous_standby_names"] = Nobody,
        ["default_transaction_read_only"] = "on",
        ["primary_conninfo"] = "",
        ["primary_slot_name"] = "",
        ["ham4db.names"] = Nobody,
        ["ham4db.opened"] = "",
        ["ham4db.leads"] = "",
        ["ham4db.admits"] = "",
        ["ham4db.timelines"] = "",
    };

    /// <summary>The settings that only the elections may choose.</summary>
    public static IReadOnlyList<string> Owned { get; } = [.. Inert.Keys.Where(name => !name.Contains('.'))];

    /// <summary>Whether servers start inert.</summary>
    public bool IsInstalled => File.Exists(PathOf("inert.conf"));

    /// <summary>The lines that must end <c>postgresql.conf</c>. <c>ALTER SYSTEM</c> must not set what these files set.</summary>
    public IReadOnlyList<string> Includes =>
        [$"include_if_exists = {Quote(PathOf("inert.conf"))}", $"include_if_exists = {Quote(Link)}"];

    /// <summary>Whether the process that was last given a role still exists.</summary>
    internal bool IsInEffect => File.ResolveLinkTarget(Link, returnFinalTarget: false) is { Exists: true };

    private string Link => PathOf("process.conf");

    /// <summary>Writes the settings with which every server starts.</summary>
    public void Install()
    {
        WriteInert();
        Withdraw();
    }

    /// <summary>Lets the server's other files decide again, from its next reload on.</summary>
    public void Remove()
    {
        File.Delete(PathOf("inert.conf"));
        File.Delete(Link);
    }

    /// <summary>Lets a starting standby fetch WAL, under a name that no commit waits for, once it has reloaded.</summary>
    public void LetFetch(int processId, string connInfo) =>
        Give(
            processId,
            new Dictionary<string, string> { ["primary_conninfo"] = $"{connInfo} application_name=ham4db_fetch" }
        );

    internal void WriteInert() => Write("inert.conf", inert ?? Inert);

    /// <summary>Detaches the settings from their process, whose ID a later one may get after a boot.</summary>
    internal void Withdraw() => PointAt(processId: 0);

    /// <summary>Replaces the settings of one process. They take effect when it reloads.</summary>
    internal void Give(int processId, IReadOnlyDictionary<string, string> settings)
    {
        Write("role.conf", settings);
        PointAt(processId);
    }

    private static string Quote(string value) => $"'{value.Replace(@"\", @"\\").Replace("'", "''")}'";

    private string PathOf(string name) => Path.Combine(folder, name);

    private void PointAt(int processId)
    {
        var next = Link + ".next";
        File.Delete(next);
        File.CreateSymbolicLink(next, $"/proc/{processId}/root{PathOf("role.conf")}");
        File.Move(next, Link, overwrite: true);
    }

    private void Write(string name, IReadOnlyDictionary<string, string> settings)
    {
        var text = string.Concat(settings.Select(setting => $"{setting.Key} = {Quote(setting.Value)}\n"));
        DurableFile.Write(PathOf(name), Encoding.UTF8.GetBytes(text), DurableFile.Private);
    }
}
