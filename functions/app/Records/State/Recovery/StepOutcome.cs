namespace Ham4Db.Functions.Records;

/// <summary>Whether a step took effect. Only a step that is known not to have may be treated as if it never ran.</summary>
public enum StepOutcome
{
    /// <summary>The step took effect.</summary>
    Done,

    /// <summary>The step did not take effect, and cannot do so later.</summary>
    NotDone,

    /// <summary>The step may have taken effect, or may still do so.</summary>
    Unknown,
}
