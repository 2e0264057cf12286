namespace Ham4Db.Functions.Records;

/// <summary>Why a recovery does not start automatically.</summary>
public enum HoldCause
{
    /// <summary>Another recovery or an operation is running.</summary>
    Busy,

    /// <summary>The configuration does not enable it for this cluster or instance.</summary>
    Configuration,

    /// <summary>Automatic recovery is switched off for all clusters.</summary>
    DisabledGlobally,

    /// <summary>Automatic recovery is switched off for this cluster.</summary>
    DisabledForCluster,

    /// <summary>The instance is downtimed.</summary>
    Downtime,

    /// <summary>The instance is under maintenance.</summary>
    Maintenance,

    /// <summary>A recent recovery is not acknowledged.</summary>
    Unacknowledged,
}
