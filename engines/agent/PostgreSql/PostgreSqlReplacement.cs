using Ham4Db.OpenGaussAgent.Configuration;
using Ham4Db.OpenGaussAgent.Instances;
using Ham4Db.OpenGaussAgent.Protocol;
using Ham4Db.OpenGaussAgent.Rebuilding;

namespace Ham4Db.OpenGaussAgent.PostgreSql;

/// <summary>A rebuild with pg_basebackup. The donor can be a standby, and the server runs until the copy is complete.</summary>
internal sealed class PostgreSqlReplacement(AgentOptions options, DatabasePrograms programs, TimeProvider time)
    : IDataReplacement
{
    private readonly PostgreSqlServer _server = new(options, programs);
    private readonly BaseBackup _backup = new(programs, new(options, programs));

    public DataFacts Inspect()
    {
        var tables = Path.Combine(programs.DataFolder, "base");
        return new() { HoldsData = Directory.Exists(tables), Bytes = Folders.Size(tables, _ => true) };
    }

    public async Task CopyAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        _backup.FinishSwap();
        _backup.KeepOldData($"before-{request.Order}", progress);
        var own = await _server.ReadSettingAsync("primary_conninfo", cancellationToken);
        var facts = await new RejoinSource(options.Database, programs, request, own).ReadAsync(
            progress.Warn,
            cancellationToken
        );
        var connection = StandbySettings.Connection(options, request, own, facts?.ConnInfo ?? "");
        await _backup.StageAsync(StandbySettings.WithoutSecrets(connection), facts, progress, cancellationToken);
    }

    public ExportResult Export(RebuildTerms terms, string folder, CancellationToken cancellationToken) =>
        WalExport.Write(Path.Combine(programs.DataFolder, "pg_wal"), terms.Fork, folder, cancellationToken);

    public Task InstallAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken) =>
        new PostgreSqlRejoin(options, programs, time).BuildAsync(request, progress, cancellationToken);

    public Task DiscardAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        _backup.DeleteCopy();
        if (request.Rebuild.DeleteOldData)
        {
            _backup.DeleteOldData();
        }
        _backup.KeepOldData(request.Order, progress);
        return Task.CompletedTask;
    }
}
