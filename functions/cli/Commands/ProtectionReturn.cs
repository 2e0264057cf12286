using System.Diagnostics;
using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Commands;

/// <summary>Keeps a command that has restarted servers from ending while <c>status</c> still waits for them.</summary>
internal static class ProtectionReturn
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // The monitor inspects a restarted server within half a minute.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(45);

    public static async Task WaitAsync(CommandRun run, string cluster, CancellationToken cancellationToken)
    {
        var waited = Stopwatch.StartNew();
        while (waited.Elapsed < Patience && await IsPendingAsync(run.Api, cluster, cancellationToken))
        {
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    private static async Task<bool> IsPendingAsync(ApiClient api, string cluster, CancellationToken cancellationToken)
    {
        try
        {
            var path = ApiClient.Path("v2", "clusters", cluster);
            var detail = await api.ReadAsync<ClusterDetailModel>(path, cancellationToken);
            return detail.Cluster.Protection is { IsFailingOver: true };
        }
        catch (CliException)
        {
            // The work has succeeded, whatever happens to this request.
            return false;
        }
    }
}
