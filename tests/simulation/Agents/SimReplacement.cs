extern alias Agent;

using Agent::Ham4Db.Agent.Elections;
using Agent::Ham4Db.Agent.Instances;
using Agent::Ham4Db.Agent.Protocol;
using Agent::Ham4Db.Agent.Rebuilding;
using Ham4Db.Simulator.Servers;
using Action = Agent::Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Simulator.Agents;

/// <summary>The copy next to a server's data directory. It survives a restart of the agent.</summary>
internal sealed class DataCopy
{
    public IReadOnlyList<Entry> Log { get; set; } = [];
}

/// <summary>The steps of a rebuild, on a simulated server.</summary>
internal sealed class SimReplacement(SimDatabase database, DataCopy copy, VoterFile voter) : IDataReplacement
{
    public DataFacts Inspect() => new() { HoldsData = true, Bytes = 1 << 20 };

    public IEnumerable<(string Path, string Suffix)> FindOldData() => [];

    public async Task CopyAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        // gs_ctl build copies and installs in one step.
        if (database is not OpenGaussDatabase)
        {
            copy.Log = await database.CopyAsync(database.Server.World.Find(request.SourceHost), cancellationToken);
        }
    }

    public Task<ExportResult> ExportAsync(RebuildTerms terms, string folder, CancellationToken cancellationToken)
    {
        if (database.Server.Host.IsDiskFull)
        {
            throw new IOException("No space left on device");
        }

        // As with the real agent, only a term's history proves an export of openGauss complete.
        var isComplete = database is not OpenGaussDatabase || voter.Stored?.State.FindSharedEnd() is not null;
        database.Server.World.SavedRows.UnionWith(isComplete ? database.Server.StoredRows : []);
        return Task.FromResult(new ExportResult { Complete = isComplete });
    }

    public Task InstallAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        database is OpenGaussDatabase openGauss
            ? openGauss.BuildAsync(voter.IsEnrolled ? voter.Stored!.State.Promised : null, progress, cancellationToken)
            : database.InstallAsync(copy.Log, request, progress, cancellationToken);

    public Task StartAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        database is OpenGaussDatabase
            ? database.ActAsync(new() { Action = Action.Start, Role = request.Role }, progress, cancellationToken)
            : database.StartAsync(cancellationToken);

    public Task DiscardAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}
