namespace Ham4Db.Core.Model;

/// <summary>What happens while too few replicas can acknowledge commits.</summary>
public enum ShortfallPolicy
{
    /// <summary>Commits wait, for as long as the server's own timeout allows.</summary>
    Block,

    /// <summary>Commits stop waiting until enough replicas are back.</summary>
    Degrade,
}
