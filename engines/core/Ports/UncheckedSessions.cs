using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>Opens connections for callers that have no right to change a server.</summary>
public static class UncheckedSessions
{
    /// <summary>Opens a connection of its own.</summary>
    /// <exception cref="InstanceUnreachableException">The instance cannot be reached or refuses the login.</exception>
    public static async Task<IUncheckedSession> OpenUncheckedAsync(
        this IDatabaseEngine engine,
        InstanceKey key,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => await engine.OpenSessionAsync(key, timeout, cancellationToken);
}
