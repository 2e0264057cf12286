using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.OpenGauss;

/// <summary>A rebuild with gs_ctl build, which chooses its own source and works in place.</summary>
internal sealed class OpenGaussReplacement(DatabaseOptions options, IDatabase database, VoterFile voter)
    : IDataReplacement
{
    public DataFacts Inspect() => new() { HoldsData = Directory.Exists(Path.Combine(options.DataFolder, "base")) };

    public IEnumerable<(string Path, string Suffix)> FindOldData() => [];

    public Task CopyAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task<ExportResult> ExportAsync(RebuildTerms terms, string folder, CancellationToken cancellationToken)
    {
        var fork = voter.Stored?.State.FindSharedEnd()?.Offset;
        var wal = Path.Combine(options.DataFolder, "pg_xlog");
        if (fork != long.MaxValue)
        {
            return Task.FromResult(WalExport.Write(wal, (ulong)(fork ?? 0), folder, cancellationToken));
        }

        // The primary has that whole term. The server may still have written on its own, where no commit could succeed.
        WalExport.Write(wal, fork: 0, folder, cancellationToken);
        return Task.FromResult(new ExportResult { Complete = true });
    }

    public Task InstallAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        var build = new ActRequest
        {
            Action = Protocol.Action.Build,
            Role = request.Role,
            BuildMode = BuildMode.BuildFull,
        };
        return database.Check(build) is { } refusal
            ? throw new ActionFailedException(refusal.Message)
            : database.ActAsync(build, progress, cancellationToken);
    }

    public Task StartAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        database.ActAsync(new() { Action = Protocol.Action.Start, Role = request.Role }, progress, cancellationToken);

    public Task DiscardAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}
