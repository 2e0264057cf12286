using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Rebuilding;

/// <summary>An engine's steps of a rebuild. Each step can be repeated after an interruption at any point.</summary>
internal interface IDataReplacement
{
    DataFacts Inspect();

    /// <summary>The directories in which rebuilds have set data aside, each with the order of its rebuild.</summary>
    IEnumerable<(string Path, string Suffix)> FindOldData();

    /// <summary>Copies the source without touching the server's own data.</summary>
    Task CopyAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken);

    /// <summary>Writes the part of the log that the primary lacks to an empty directory.</summary>
    Task<ExportResult> ExportAsync(RebuildTerms terms, string folder, CancellationToken cancellationToken);

    /// <summary>Sets the data aside and starts the server on the copy.</summary>
    Task InstallAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken);

    /// <summary>Starts the server as a replica, on the data that it has.</summary>
    Task StartAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken);

    /// <summary>Removes a copy that was not installed, and deletes or reports the old data.</summary>
    Task DiscardAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken);
}
