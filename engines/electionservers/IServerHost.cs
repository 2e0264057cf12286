namespace Ham4Db.ElectionServers;

/// <summary>What cannot be done through SQL.</summary>
public interface IServerHost
{
    /// <summary>Changes when the host boots, because that empties the page cache.</summary>
    string BootId { get; }

    /// <summary>A name that no other process of the server has.</summary>
    string ProcessName => $"{BootId} {ProcessId}";

    /// <summary>The server's main process, or null if none runs.</summary>
    int? ProcessId { get; }

    /// <summary>Shuts the server down in an orderly way.</summary>
    /// <returns>False if it still runs after the timeout.</returns>
    Task<bool> StopAsync(TimeSpan timeout);

    /// <summary>Returns when the server's processes are gone.</summary>
    Task KillAsync();

    /// <summary>Starts the server as its service does. It need not accept connections yet.</summary>
    Task StartAsync();

    /// <summary>Saves what only this server has, replaces its data with a copy of the source's, and starts it.</summary>
    Task RebuildAsync(Member source, CancellationToken cancellationToken);
}
