namespace Ham4Db.Core.Planning;

/// <summary>Whether a change of the primary loses acknowledged transactions.</summary>
public enum LossVerdict
{
    /// <summary>Nothing is missing, and the old primary waited for its replicas at its last check or handed over in order.</summary>
    None,

    /// <summary>Nothing is known to be missing, but loss cannot be ruled out.</summary>
    Possible,

    /// <summary>Known transactions are missing on the new primary.</summary>
    Known,
}
