using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.MySql;

/// <summary>The tool that copies a running server.</summary>
internal interface ICopyMethod
{
    /// <summary>Creates a data directory on which a server can start.</summary>
    Task CopyAsync(ActRequest request, string folder, IActionProgress progress, CancellationToken cancellationToken);

    /// <summary>Does the same with the physical backup that a backup tool has put into a directory.</summary>
    Task PrepareAsync(string folder, IActionProgress progress, CancellationToken cancellationToken);

    /// <summary>Ends a copy that has outlived its operation.</summary>
    Task AbortAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Whether the server has committed a transaction of its own since it started on the copy.</summary>
    Task<bool> HasWrittenAsync(CancellationToken cancellationToken);

    /// <summary>Leaves the server, which runs on the copy now, with the copy's GTID position and without a source.</summary>
    Task ConfigureAsync(bool isRestored, CancellationToken cancellationToken);
}
