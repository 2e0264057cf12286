namespace Ham4Db.Functions.Records;

/// <summary>One step of a rolling restart.</summary>
/// <param name="Action">What it does.</param>
/// <param name="Instance">The server whose turn it is.</param>
public sealed record RestartStep(RestartAction Action, InstanceKey Instance);
