namespace Ham4Db.Core.Protection;

/// <summary>The accounts of a server that weaken its protection. The names are untrusted text.</summary>
/// <param name="Privileged">
/// The users and roles that can override read-only mode, except the manager's account and the built-in administrators.
/// </param>
public sealed record AccountAudit(IReadOnlyList<string> Privileged)
{
    /// <summary>The PostgreSQL roles and databases with synchronous_commit = remote_write.</summary>
    public IReadOnlyList<string> RemoteWriters { get; init; } = [];
}
