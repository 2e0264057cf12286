using System.Collections.Concurrent;
using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Slots;

namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>What is remembered of one instance from probe to probe.</summary>
internal sealed class InstanceMemory
{
    private readonly ConcurrentDictionary<uint, History> _histories = new();

    private Beginning? _beginning;
    private CommandLine? _commandLine;

    /// <summary>The name under which the server shows itself at a source; empty where it was not seen yet.</summary>
    public string StandbyName { get; private set; } = "";

    /// <summary>The server that it last streamed from; null if it was not seen streaming.</summary>
    public InstanceKey? Sender { get; private set; }

    /// <summary>The slot that it streams through; empty for none.</summary>
    public string SlotName { get; private set; } = "";

    /// <summary>Names of its slots for standbys that nobody uses now.</summary>
    public IReadOnlyList<string> IdleSlots { get; private set; } = [];

    /// <summary>Whether it retains too much WAL for a former primary.</summary>
    public bool HasOvergrownRetention { get; private set; }

    /// <summary>Slots of its own that it may still have at sources that it has left.</summary>
    public SlotsLeft SlotsLeft { get; } = new();

    /// <summary>Whether the <see cref="SlotKeeper"/> may have work on it.</summary>
    public bool HasSlotsToKeep { get; set; }

    /// <summary>The failure that the <see cref="SlotKeeper"/> last logged; empty for none.</summary>
    public string SlotProblem { get; set; } = "";

    /// <summary>Takes over what a probe has found.</summary>
    public void See(ServerFacts facts, bool isStreaming, IReadOnlyList<SlotFacts> slots)
    {
        (StandbyName, SlotName) = (facts.StandbyName, facts.SlotName);
        Sender = facts.Sender;
        IdleSlots = [.. slots.Where(s => s is { IsPhysical: true, IsActive: false, From: > 0 }).Select(s => s.Name)];
        HasOvergrownRetention = slots.Any(RetentionSlot.IsOvergrown);
        // It has moved for good when it streams from its new source, or is a primary.
        if (isStreaming)
        {
            SlotsLeft.Add(facts);
        }
    }

    /// <summary>The earliest checkpoint of a primary that was seen since it started: the first is made as it starts. Null where none tells anything.</summary>
    public Beginning? BeginningOf(ServerFacts facts)
    {
        if (facts.IsInRecovery || facts.StartedAt is not { } started)
        {
            return null;
        }
        // Its clock was put back since it started: from then on nothing tells what was before and what after.
        if (facts.UptimeSeconds < 0)
        {
            return _beginning = new Beginning(started, Xid: null, 0);
        }
        if (facts.CheckpointXid is not { } xid || facts.CheckpointTimeline != facts.WrittenTimeline)
        {
            return null;
        }
        if (
            _beginning is not { } known
            || known.StartedAt != started
            || (known.Xid is not null && known.Timeline != facts.WrittenTimeline)
        )
        {
            _beginning = new Beginning(started, xid, facts.CheckpointPosition) { Timeline = facts.WrittenTimeline };
        }
        return _beginning;
    }

    /// <summary>
    /// The history of a timeline; null if it was not read since the server started. Two sites can choose the same
    /// timeline number, so a rebuilt server may have another history under that number.
    /// </summary>
    public IReadOnlyList<(uint Timeline, ulong End)>? HistoryOf(ServerFacts facts, uint timeline)
    {
        if (timeline <= 1)
        {
            return [];
        }

        var known = _histories.GetValueOrDefault(timeline);
        return known?.StartedAt == facts.StartedAt ? known?.Entries : null;
    }

    /// <summary>Remembers the history of a timeline.</summary>
    public void Remember(ServerFacts facts, uint timeline, IReadOnlyList<(uint Timeline, ulong End)> history) =>
        _histories[timeline] = new History(facts.StartedAt, history);

    /// <summary>The names of the settings on the command line. They are read once per start, because pg_settings is slow.</summary>
    public async ValueTask<IReadOnlyList<string>> ReadCommandLineAsync(
        ServerFacts facts,
        Func<string, Task<IReadOnlyList<string?[]>>> ask
    )
    {
        var known = _commandLine;
        if (known is null || known.StartedAt != facts.StartedAt)
        {
            var rows = await ask(ProbeStatements.CommandLine);
            known = new CommandLine(facts.StartedAt, [.. rows.Select(row => row[0]!)]);
            _commandLine = known;
        }

        return known.Settings;
    }

    private sealed record History(DateTimeOffset? StartedAt, IReadOnlyList<(uint Timeline, ulong End)> Entries);

    private sealed record CommandLine(DateTimeOffset? StartedAt, IReadOnlyList<string> Settings);
}
