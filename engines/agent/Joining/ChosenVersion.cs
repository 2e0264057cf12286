using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>Orders the changes of a host's chosen settings.</summary>
internal static class ChosenVersion
{
    /// <summary>A request that arrives after its own rollback would bring back a value that the server cannot start with.</summary>
    /// <exception cref="ActionFailedException">The host has a later version.</exception>
    public static void EnsureCurrent(ChosenSettings wanted, ChosenSettings present)
    {
        if (wanted.Version < present.Version)
        {
            throw new ActionFailedException("A later change has replaced these settings.");
        }
    }
}
