using Ham4Db.Core.Model;

namespace Ham4Db.Core.Health;

/// <summary>One result of a readiness check.</summary>
/// <param name="Topic">What was checked, such as <c>privileges</c>.</param>
/// <param name="Status">The result.</param>
/// <param name="Description">What was found.</param>
/// <param name="Fix">The statement, setting or command that fixes it; empty if there is none.</param>
/// <param name="Instance">The server that it concerns; null for the cluster.</param>
public sealed record CheckLine(
    string Topic,
    CheckStatus Status,
    string Description,
    string Fix = "",
    InstanceKey? Instance = null
);
