namespace Ham4Db.Functions.Records;

/// <summary>Asks the cluster's entity for the right to operate on it.</summary>
/// <param name="Order">What is to be done; its id sees to it that asking twice opens it once.</param>
/// <param name="At">When (UTC).</param>
public sealed record OpenOperation(OperationOrder Order, DateTimeOffset At);

/// <summary>The entity's answer to <see cref="OpenOperation"/>.</summary>
/// <param name="IsAccepted">The operation may go on.</param>
/// <param name="Epoch">Its fencing token.</param>
/// <param name="Reason">Why it may not, and what would help.</param>
public sealed record OpenOperationResult(bool IsAccepted, long Epoch, string Reason)
{
    /// <summary>Webhooks are to be asked before anything is changed.</summary>
    public bool AsksFirst { get; init; }

    /// <summary>Hooks run at the end. The history stores this, so that a replay does not depend on the configuration.</summary>
    public bool RunsPostHooks { get; init; }
}

/// <summary>Asks the cluster's entity to cancel an operation.</summary>
/// <param name="Uid">The operation.</param>
/// <param name="Cancel">Who asks, and when.</param>
public sealed record CancelOperation(string Uid, OperationCancel Cancel);

/// <summary>Somebody's wish that an operation makes no further step.</summary>
/// <param name="By">Who.</param>
/// <param name="At">When (UTC).</param>
public sealed record OperationCancel(string By, DateTimeOffset At);
