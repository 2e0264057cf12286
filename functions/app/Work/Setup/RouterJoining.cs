using System.Net.Sockets;
using Ham4Db.Agents;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Work;

/// <summary>Registers the routers that <c>ham4db router add</c> configures.</summary>
internal sealed class RouterJoining(
    Enrollment enrollment,
    Admission admission,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Stores a router if this manager can use it. A dry run only checks the request.</summary>
    /// <returns>Every cluster that the router is to serve, with its entry there.</returns>
    /// <exception cref="OperationException">It was not stored.</exception>
    public async Task<List<(ManagedCluster Cluster, JoinedRouter Router)>> JoinAsync(
        string? token,
        string name,
        JoinedRouter wanted,
        bool isDryRun,
        CancellationToken cancellationToken
    )
    {
        admission.CheckToken(token, isForManager: false);
        var host = await Admission.CheckNameAsync(wanted.Host, wanted.AdminPort, new AllowList([]), cancellationToken);
        var settings = await enrollment.ReadSharedAsync(cancellationToken);
        if (settings.FindCluster(name) is not { } cluster || cluster is { Accounts: null, DataLoss: null })
        {
            throw OperationException.NotFound(
                $"No cluster {AgentFailures.Clean(name)} was made by 'ham4db create' or 'ham4db protect'."
            );
        }

        var others = settings
            .Clusters.Where(other => other != cluster)
            .SelectMany(
                other => other.Routers.Where(known => known.Host == host),
                (other, known) => (Cluster: other, Router: known)
            )
            .ToList();
        var router = wanted with
        {
            Host = host,
            Port = ChoosePort(wanted.Port, cluster.Routers.FirstOrDefault(known => known.Host == host), others),
            JoinedAt = time.GetUtcNow(),
            Trusts = AuthorityPin.Of(enrollment.Keys.Trusted),
        };
        if (!isDryRun)
        {
            await VerifyAsync(name, router, cancellationToken);
            await store.Setups.ChangeAsync(
                name,
                now => now! with { Routers = [.. now.Routers.Where(known => known.Host != host), router] },
                cancellationToken
            );
            await enrollment.ReadAsync(cancellationToken);
        }

        return [(cluster, router), .. others];
    }

    /// <returns>Whether the host was a router of any cluster.</returns>
    public async Task<bool> RemoveAsync(string host, CancellationToken cancellationToken)
    {
        var served = options
            .Stored.Clusters.Where(cluster => cluster.Routers.Any(router => router.Host == host))
            .ToList();
        foreach (var cluster in served)
        {
            await store.Setups.ChangeAsync(
                cluster.Name,
                now => now! with { Routers = [.. now.Routers.Where(router => router.Host != host)] },
                cancellationToken
            );
        }

        await enrollment.ReadAsync(cancellationToken);
        return served.Count > 0;
    }

    // Each cluster takes two ports.
    private static int ChoosePort(
        int wanted,
        JoinedRouter? known,
        List<(ManagedCluster Cluster, JoinedRouter Router)> others
    )
    {
        const int FirstPort = 5000;
        var next = others.Select(other => other.Router.Port + 2).DefaultIfEmpty(FirstPort).Max();
        var port = wanted > 0 ? wanted : known?.Port ?? next;
        var owner = others.Find(other => Math.Abs(other.Router.Port - port) < 2).Cluster;
        return owner is null
            ? port
            : throw OperationException.Refused(
                $"Port {port} or {port + 1} of this router serves the cluster {owner.Name}."
            );
    }

    private async Task VerifyAsync(string cluster, JoinedRouter router, CancellationToken cancellationToken)
    {
        var admin = StoredSettings.AdminOf(cluster, router, options.AuthorityFile(), options.ManagerFile());
        using var deadline = new Core.Determinism.Deadline(Timeout, time, cancellationToken);
        try
        {
            await using var session = await HAProxySession.OpenAsync(admin, [], deadline.Token);
        }
        catch (Exception exception)
            when (!cancellationToken.IsCancellationRequested
                && exception is SocketException or OperationCanceledException
            )
        {
            throw OperationException.Refused(
                $"The manager cannot connect to port {router.AdminPort} of {router.Host}. Open that port to every manager."
            );
        }
        catch (Exception exception) when (exception is IOException or RouterException)
        {
            throw OperationException.Refused(
                $"{admin.Address} is not the HAProxy that was just configured. Check that the name {router.Host} leads to this host. {exception.Message}"
            );
        }
    }
}
