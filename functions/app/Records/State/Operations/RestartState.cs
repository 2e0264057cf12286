namespace Ham4Db.Functions.Records;

/// <summary>The state of a rolling restart.</summary>
public enum RestartState
{
    /// <summary>It is a dry run.</summary>
    Planned,

    /// <summary>It is running.</summary>
    Running,

    /// <summary>Every server was restarted, and the cluster is healthy.</summary>
    Succeeded,

    /// <summary>It stopped at a problem.</summary>
    Failed,

    /// <summary>An operator ended it between two servers.</summary>
    Cancelled,
}
