namespace Ham4Db.Functions.Records;

/// <summary>How a recovery ended, as every surface shows it.</summary>
public enum RecoveryResult
{
    /// <summary>It has not ended.</summary>
    Running,

    /// <summary>It did its work, and the primary acknowledges commits as desired.</summary>
    Succeeded,

    /// <summary>It did its work, and something is missing: its errors and its lost replicas say what.</summary>
    Degraded,

    /// <summary>It did not do its work.</summary>
    Failed,
}
