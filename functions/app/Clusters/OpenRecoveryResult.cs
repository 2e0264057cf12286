using Ham4Db.Functions.Recovery;

namespace Ham4Db.Functions.Clusters;

/// <summary>The entity's answer to <see cref="OpenRecovery"/>.</summary>
/// <param name="IsAccepted">The recovery may go on.</param>
/// <param name="Epoch">Its fencing token.</param>
/// <param name="Reason">Why it may not, and what would help.</param>
public sealed record OpenRecoveryResult(bool IsAccepted, long Epoch, string Reason)
{
    /// <summary>Webhooks are to be asked before anything is changed.</summary>
    public bool AsksFirst { get; init; }

    /// <summary>How far it had come under another manager; null where it begins, or had changed nothing but receivers and fences.</summary>
    public RecoverySoFar? SoFar { get; init; }
}
