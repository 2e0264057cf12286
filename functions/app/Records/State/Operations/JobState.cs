namespace Ham4Db.Functions.Records;

/// <summary>The state of a job.</summary>
public enum JobState
{
    /// <summary>It waits for its time, and can be canceled.</summary>
    Scheduled,

    /// <summary>It has begun.</summary>
    Running,

    /// <summary>It has done its work.</summary>
    Succeeded,

    /// <summary>It was refused, missed its time, or did not complete.</summary>
    Failed,

    /// <summary>It was canceled before it began.</summary>
    Canceled,
}
