namespace Ham4Db.Agent.Restarting;

/// <summary>An engine's part of restarting a server that has crashed.</summary>
internal interface IRestartMethod
{
    /// <summary>Whether a process that is gone has left the files that an orderly shutdown removes.</summary>
    bool HasCrashed(SeenServer server);

    /// <summary>Why the server must not be started yet; null if it may start.</summary>
    string? WhyNotStart(SeenServer server);

    /// <summary>Starts the server so that it refuses writes. A cancellation leaves it starting.</summary>
    Task StartAsync(CancellationToken cancellationToken);
}
