namespace Ham4Db.Agent.Drills;

/// <summary>The latest drill. It is stored before its fault, so that the next agent can undo that.</summary>
/// <param name="Id">Its ID; empty if there has been none.</param>
/// <param name="Process">The server process that it hit.</param>
/// <param name="DurationMilliseconds">How long the fault lasts.</param>
/// <param name="IsUndone">Nothing is left to do.</param>
internal sealed record StoredDrill(string Id, string Process, uint DurationMilliseconds, bool IsUndone);
