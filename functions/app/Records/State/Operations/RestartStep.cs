namespace Ham4Db.Functions.Records;

/// <summary>One step of a rolling restart.</summary>
/// <param name="Action">What it does.</param>
/// <param name="Instance">The server whose turn it is.</param>
public sealed record RestartStep(RestartAction Action, InstanceKey Instance)
{
    /// <summary>This hook is the update command of the server's host, which its agent runs.</summary>
    public bool Updates { get; init; }

    /// <summary>The host reboots after that command.</summary>
    public bool Reboots { get; init; }
}
