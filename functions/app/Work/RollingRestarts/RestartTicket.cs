namespace Ham4Db.Functions.Work;

/// <summary>The input of the orchestration that drives a rolling restart.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Runner">The orchestration may act while this equals <see cref="RollingRestart.Runner"/>.</param>
public sealed record RestartTicket(string ClusterId, string Runner);
