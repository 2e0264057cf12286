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

    /// <summary>What it does, as a sentence.</summary>
    public string Describe() =>
        Action switch
        {
            RestartAction.Check => "Wait until the cluster is healthy.",
            RestartAction.Stop => $"Stop {Instance}.",
            RestartAction.Hook when Reboots => $"Update and reboot the host of {Instance}.",
            RestartAction.Hook when Updates => $"Update the host of {Instance}.",
            RestartAction.Hook => $"Run the hooks for {Instance}.",
            RestartAction.Start => $"Start {Instance}.",
            RestartAction.Resume => $"Wait until {Instance} replicates.",
            _ => $"Switch over from {Instance} to a replica.",
        };
}
