namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Writes and uses Pseudo-GTID entries in clusters without GTIDs.</summary>
    public bool AutoPseudoGTID { get; init; }

    /// <summary>Pattern of entries that you write yourself.</summary>
    public string PseudoGTIDPattern { get; init; } = "";

    /// <summary>Treats <see cref="PseudoGTIDPattern"/> as literal text.</summary>
    public bool PseudoGTIDPatternIsFixedSubstring { get; init; }

    /// <summary>Text that marks entries in ascending order, which speeds up searches.</summary>
    public string PseudoGTIDMonotonicHint { get; init; } = "";

    /// <summary>Returns 1 if failovers may rely on your own entries.</summary>
    public string DetectPseudoGTIDQuery { get; init; } = "";

    /// <summary>Log events read per query.</summary>
    [OptionRule(Min = 10, Max = 1_000_000)]
    public int BinlogEventsChunkSize { get; init; } = 10_000;

    /// <summary>Text of events to ignore when comparing logs.</summary>
    public IReadOnlyList<string> SkipBinlogEventsContaining { get; init; } = [];
}
