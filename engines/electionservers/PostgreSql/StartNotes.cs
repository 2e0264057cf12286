using System.Text;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.ElectionServers.PostgreSql;

/// <summary>A place in the WAL.</summary>
/// <param name="Timeline">The timeline.</param>
/// <param name="Lsn">The byte position.</param>
public readonly record struct WalPlace(long Timeline, long Lsn);

/// <summary>The file in the data directory that makes a server start in recovery.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Text">Its content.</param>
public sealed record StandbySignal(string Name, string Text);

/// <summary>
/// Decides before each start whether the server starts as a standby. A primary writes WAL even if it cannot commit, so
/// restored data would fork the log of its term. Recovery empties unlogged tables, so an orderly restart must avoid it.
/// </summary>
/// <param name="folder">The directory of <see cref="TermSettings"/>.</param>
/// <param name="dataFolder">The data directory.</param>
/// <param name="signal">The engine's file for a start in recovery; null for that of PostgreSQL.</param>
public sealed class StartNotes(string folder, string dataFolder, StandbySignal? signal = null)
{
    private string Leading => Path.Combine(folder, "leading");

    private string Resuming => Path.Combine(folder, "resuming");

    private string Forked => Path.Combine(folder, "forked");

    private string FirstTerm => Path.Combine(folder, "first-term");

    private string PrimarysSlots => Path.Combine(folder, "primarys-slots");

    /// <summary>Whether the server has led a term, and has followed no other server since.</summary>
    internal bool HasPrimarysSlots => File.Exists(PrimarysSlots);

    internal bool IsResuming => File.Exists(Resuming);

    internal bool IsForked => File.Exists(Forked);

    /// <summary>The service runs this before it starts the server.</summary>
    /// <param name="shutdown">The checkpoint of a primary's orderly shutdown, from the control file; null in any other state.</param>
    public void PrepareStart(WalPlace? shutdown)
    {
        new TermSettings(folder).Withdraw();

        // Every earlier shutdown, and so every cold backup, lies before the place at which this primary opened.
        var note = File.Exists(Leading) ? Leading : Resuming;
        var opened = File.Exists(note) ? File.ReadAllText(note).Split(' ').Select(long.Parse).ToList() : null;
        if (opened is [var timeline, var lsn] && shutdown?.Timeline == timeline && shutdown?.Lsn >= lsn)
        {
            File.Move(note, Resuming, overwrite: true);
            return;
        }

        ForgetLeading();
        var (name, text) = signal ?? new("standby.signal", "");
        DurableFile.Write(Path.Combine(dataFolder, name), Encoding.ASCII.GetBytes(text), DurableFile.Private);
    }

    internal void NoteOpened(WalPlace place)
    {
        DurableFile.Write(Leading, Encoding.ASCII.GetBytes($"{place.Timeline} {place.Lsn}"));
        File.Delete(Resuming);
    }

    /// <summary>Makes the next start one as a standby.</summary>
    public void ForgetLeading()
    {
        File.Delete(Leading);
        File.Delete(Resuming);
    }

    internal void NoteFirstTerm(long term, long timeline) =>
        DurableFile.Write(FirstTerm, Encoding.ASCII.GetBytes($"{term} {timeline}"));

    /// <summary>The timeline on which elections began; null unless they began in this term.</summary>
    internal long? FindFirstTimeline(long term)
    {
        var note = File.Exists(FirstTerm) ? File.ReadAllText(FirstTerm).Split(' ').Select(long.Parse).ToList() : null;
        return note is [var first, var timeline] && first == term ? timeline : null;
    }

    internal void NotePrimarysSlots()
    {
        if (!HasPrimarysSlots)
        {
            DurableFile.Write(PrimarysSlots, []);
        }
    }

    internal void ForgetPrimarysSlots() => File.Delete(PrimarysSlots);

    internal void NoteFork()
    {
        if (!IsForked)
        {
            DurableFile.Write(Forked, []);
        }
    }

    /// <summary>Notes that the data has been replaced.</summary>
    public void ForgetFork() => File.Delete(Forked);
}
