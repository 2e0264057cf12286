using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Snapshots;

/// <summary>
/// Answers a command from a snapshot, for one cluster or for all. A command gets this from its caller, because the native
/// client must not refer to the manager's code.
/// </summary>
internal delegate Task<ApiAnswer> SnapshotAnswer(string path, string? cluster, CancellationToken cancellationToken);
