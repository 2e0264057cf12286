using Ham4Db.Core.PseudoGtid;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>What a relay log holds from where the applier stands. A source that dies while it sends a transaction leaves only its beginning there, which nothing will ever execute.</summary>
internal sealed class RelayTail
{
    private bool _isInside;

    /// <summary>A transaction is there whole.</summary>
    public bool HasWhole { get; private set; }

    /// <summary>The last transaction has only begun.</summary>
    public bool EndsHalfway { get; private set; }

    /// <summary>The log was read to its end, so that what was not seen is not there.</summary>
    public bool IsComplete { get; set; }

    /// <summary>Whether no complete transaction is left to apply.</summary>
    public Proof IsApplied =>
        HasWhole ? Proof.Disproven
        : IsComplete ? Proof.Proven
        : Proof.Unknown;

    /// <summary>Takes the next event.</summary>
    public void Add(LogEvent next)
    {
        // A compressed transaction is one event, and a relay log holds only complete events.
        HasWhole |= next.Type == "Transaction_payload";
        if (!EventComparison.IsShared(next))
        {
            return;
        }
        // After a reconnect, the source starts over without finishing the transaction that it was sending.
        _isInside &= !next.Type.Contains("Gtid", StringComparison.Ordinal);
        var begins =
            next.Info.StartsWith("BEGIN", StringComparison.Ordinal)
            || next.Info.StartsWith("XA START", StringComparison.Ordinal);
        var ends =
            EventComparison.MayEndTransaction(next)
            && !begins
            && (!_isInside || !next.Type.StartsWith("Query", StringComparison.Ordinal) || IsLast(next.Info));
        _isInside = !ends && (_isInside || begins);
        EndsHalfway = !ends;
        HasWhole |= ends;
    }

    /// <summary>Statements of a transaction that is logged as such do not end it.</summary>
    private static bool IsLast(string info) =>
        info.StartsWith("COMMIT", StringComparison.Ordinal)
        || info.StartsWith("ROLLBACK", StringComparison.Ordinal) && !info.Contains(" TO ", StringComparison.Ordinal);
}
