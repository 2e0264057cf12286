using System.Buffers.Binary;
using System.Text;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.ElectionServers.PostgreSql;

namespace Ham4Db.ElectionServers.OpenGauss;

/// <summary>The files that make every start of an openGauss server inert.</summary>
/// <param name="folder">The directory of <see cref="TermSettings"/>.</param>
/// <param name="dataFolder">The data directory.</param>
public sealed class OpenGaussFiles(string folder, string dataFolder)
{
    // With this file, a server that is started as a primary stays in recovery, and writes no WAL.
    private static readonly StandbySignal Signal = new("recovery.conf", "standby_mode = 'on'\n");

    private static readonly string[] KeySettings = ["repl_auth_mode", "repl_uuid"];

    // A standby may have these from its time as a primary. They would keep it closed, or open it without a replica.
    private static readonly string[] FormerChoices =
    [
        "default_transaction_read_only",
        "most_available_sync",
        "enable_stream_replication",
    ];

    /// <summary>The settings of the server's role.</summary>
    public TermSettings Settings { get; } = new(folder, CreateInertSettings());

    /// <summary>What decides whether the next start resumes a term.</summary>
    public StartNotes Notes { get; } = new(folder, dataFolder, Signal);

    /// <summary>The server's <c>postgresql.conf</c>.</summary>
    public string MainFile => Path.Combine(dataFolder, "postgresql.conf");

    private string SignalFile => Path.Combine(dataFolder, Signal.Name);

    private string TermFile => Path.Combine(dataFolder, "term_file");

    private string KeptMainFile => Path.Combine(folder, "postgresql.conf.kept");

    /// <summary>The <c>repl_uuid</c> of a term. It has at most 63 letters and digits.</summary>
    public static string KeyOf(TermRecord record) => $"ham4db{record.Charter.Id:N}t{record.Term}";

    /// <summary>Restores what a restore, a build or <c>gs_guc</c> has undone.</summary>
    /// <returns>Whether a running server must reload.</returns>
    public bool IncludeSettings()
    {
        var lines = ReadMain();
        var afterIncludes = lines.SkipWhile(line => line != Settings.Includes[0]).ToList();
        string[] owned = ["synchronous_standby_names", .. KeySettings];
        if (afterIncludes.Take(2).SequenceEqual(Settings.Includes) && !afterIncludes.Exists(line => Sets(line, owned)))
        {
            return false;
        }

        WriteMain(lines.Where(line => !Settings.Includes.Contains(line)).Concat(Settings.Includes));
        return true;
    }

    /// <summary>Prepares the next start of a server that is down.</summary>
    /// <param name="shutdown">The position of a primary's shutdown checkpoint; null in any other state.</param>
    /// <returns>Whether the server may start as a primary.</returns>
    public bool PrepareStart(long? shutdown)
    {
        IncludeSettings();

        // A primary would adopt the term in this file without having been elected for it.
        File.Delete(TermFile);
        Notes.PrepareStart(shutdown is { } lsn ? PlaceOf(lsn) : null);
        if (Notes.IsResuming)
        {
            File.Delete(SignalFile);
        }

        return Notes.IsResuming;
    }

    /// <summary>Lets <c>gs_ctl build</c> run. It refuses includes, and reads the primary's key from the main file.</summary>
    public void BeginBuild(TermRecord record)
    {
        if (!File.Exists(KeptMainFile))
        {
            DurableFile.Write(KeptMainFile, File.ReadAllBytes(MainFile), DurableFile.Private);
        }

        var lines = File.ReadLines(KeptMainFile, Encoding.Latin1)
            .Where(line => !Settings.Includes.Contains(line) && !Sets(line, KeySettings));
        WriteMain([.. lines, "repl_auth_mode = 'uuid'", $"repl_uuid = '{KeyOf(record)}'"]);
    }

    /// <summary>Undoes <see cref="BeginBuild"/>.</summary>
    public void EndBuild()
    {
        if (File.Exists(KeptMainFile))
        {
            DurableFile.Write(MainFile, File.ReadAllBytes(KeptMainFile), DurableFile.Private);
            File.Delete(KeptMainFile);
        }
    }

    /// <summary>Lets the server's own settings and its start command decide again.</summary>
    public void Remove()
    {
        EndBuild();
        WriteMain(ReadMain().Where(line => !Settings.Includes.Contains(line)));
        File.Delete(SignalFile);
        Notes.ForgetLeading();
        Notes.ForgetFork();
        Settings.Remove();
    }

    /// <summary>openGauss keeps its timeline at a promotion.</summary>
    internal static WalPlace PlaceOf(long lsn) => new(Timeline: 1, lsn);

    /// <summary>A key that no other server has. An empty one would turn the check off.</summary>
    internal static string CreateUnknownKey() => $"inert{Guid.NewGuid():N}";

    /// <summary>Keeps the next start in recovery. A running server ignores the file, and a promotion renames it.</summary>
    internal void HoldNextStart()
    {
        if (!File.Exists(SignalFile))
        {
            DurableFile.Write(SignalFile, Encoding.ASCII.GetBytes(Signal.Text), DurableFile.Private);
        }
    }

    internal void ForgetFormerChoices()
    {
        var lines = ReadMain();
        if (lines.Exists(line => Sets(line, FormerChoices)))
        {
            WriteMain(lines.Select(line => Sets(line, FormerChoices) ? $"#{line}" : line));
        }
    }

    internal void RequestTerm(long term)
    {
        var content = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(content, checked((uint)term));
        DurableFile.Write(TermFile, content, DurableFile.Private);
    }

    internal void ForgetRequestedTerm() => File.Delete(TermFile);

    private static Dictionary<string, string> CreateInertSettings() =>
        new()
        {
            ["synchronous_standby_names"] = TermSettings.Nobody,
            ["repl_auth_mode"] = "uuid",
            ["repl_uuid"] = CreateUnknownKey(),
            ["ham4db.version"] = "",
            ["ham4db.leads"] = "",
            ["ham4db.follows"] = "",
            ["ham4db.opened"] = "",
            ["ham4db.since"] = "",
        };

    private static bool Sets(string line, string[] names) =>
        line.Split([' ', '\t', '='], StringSplitOptions.RemoveEmptyEntries) is [var name, ..]
        && names.Contains(name, StringComparer.OrdinalIgnoreCase);

    private List<string> ReadMain() => [.. File.ReadLines(MainFile, Encoding.Latin1)];

    private void WriteMain(IEnumerable<string> lines)
    {
        var text = string.Concat(lines.Select(line => line + "\n"));
        DurableFile.Write(MainFile, Encoding.Latin1.GetBytes(text), DurableFile.Private);
    }
}
