using System.Collections.Concurrent;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.MySql.Probing;

/// <summary>What is remembered of one instance from probe to probe, across connections: last answers, and which questions fail there.</summary>
internal sealed class InstanceMemory
{
    private readonly ConcurrentDictionary<Question, string> _answers = new();
    private readonly ConcurrentDictionary<Question, long> _failing = new();
    private long _clock;

    /// <summary>Where the binary log stood when that was last told.</summary>
    public BinlogCoordinates BinlogPosition { get; set; } = BinlogCoordinates.None;

    private (long Own, long Borrowed) _number;
    private int _isFinishing;

    /// <summary>Rises when this process changes whether the server's commits wait. A probe that did not know would queue behind them.</summary>
    public int FactsVersion { get; set; }

    /// <summary>A fence or a promotion has tried to switch its events. A mere copy of a cluster has the same events.</summary>
    public bool HasSwitchedEvents { get; set; }

    /// <summary>The server has still to forget its source.</summary>
    public bool MustForgetSource { get; set; }

    /// <summary>The waiting commit behind which the last read of the binary log position timed out; null for none.</summary>
    public string? BlockingCommit { get; set; }

    /// <summary>Whether nobody else in this process ends what is left of a promotion.</summary>
    public bool TryBeginFinishing() => Interlocked.Exchange(ref _isFinishing, 1) == 0;

    /// <summary>It has been ended, or tried.</summary>
    public void EndFinishing() => Volatile.Write(ref _isFinishing, 0);

    /// <summary>Says that the server goes by another server_id for a while; probes tell its own all the time.</summary>
    public void Lend(long own, long borrowed) => _number = (own, borrowed);

    /// <summary>The server_id that is the server's own.</summary>
    public long OwnNumber(long told) => _number is { Own: not 0 } lent && lent.Borrowed == told ? lent.Own : told;

    /// <summary>Last answer to a configured query; empty for none.</summary>
    public string Answer(Question question) => _answers.GetValueOrDefault(question, "");

    /// <summary>Questions that work come first, then those that fail, longest untried first: a failing statement ends a batch.</summary>
    public long Rank(Question question) => _failing.GetValueOrDefault(question, 0);

    /// <summary>Remembers an answer.</summary>
    public void Answered(Question question, string answer)
    {
        _failing.TryRemove(question, out _);
        _answers[question] = answer;
    }

    /// <summary>Remembers a failure.</summary>
    /// <returns>Whether it is a new one.</returns>
    public bool Failed(Question question)
    {
        var isNew = !_failing.ContainsKey(question);
        _failing[question] = Interlocked.Increment(ref _clock);
        return isNew;
    }
}
