using System.Net;
using System.Net.Sockets;
using Ham4Db.Agents;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Work;

/// <summary>Registers the routers that <c>ham4db router add</c> configures.</summary>
internal sealed class RouterJoining(
    Enrollment enrollment,
    Admission admission,
    OwnedDatabases databases,
    VirtualIpWatch virtualIps,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Stores an HAProxy if this manager can use it. A dry run only checks the request.</summary>
    /// <returns>Every cluster that the router is to serve, with its entry there.</returns>
    /// <exception cref="OperationException">It was not stored.</exception>
    public async Task<List<(ManagedCluster Cluster, JoinedRouter Router)>> JoinAsync(
        RouterRequest request,
        bool isDryRun,
        CancellationToken cancellationToken
    )
    {
        var (name, wanted) = (request.Cluster, request.Router);
        var (cluster, settings) = await AdmitAsync(request.Token, name, cancellationToken);
        var complete = await CompleteAsync(request, cluster.Routers, cancellationToken);
        var host = complete.Host;
        var others = settings
            .Clusters.Where(other => other != cluster)
            .SelectMany(
                other => other.Routers.Where(known => known.Host == host),
                (other, known) => (Cluster: other, Router: known)
            )
            .ToList();
        var router = complete with
        {
            Port = ChoosePort(wanted.Port, cluster.Routers.FirstOrDefault(known => known.Host == host), others),
            Trusts = AuthorityPin.Of(enrollment.Keys.Trusted),
        };
        if (!isDryRun)
        {
            var admin = StoredSettings.AdminOf(name, router, options.AuthorityFile(), options.ManagerFile());
            await VerifyAsync(Router.Of(admin), router, request, cancellationToken);
            await store.Setups.ChangeAsync(
                name,
                now => now! with { Routers = [.. now.Routers.Where(known => known.Host != host), router] },
                cancellationToken
            );
            await enrollment.ReadAsync(cancellationToken);
        }

        return [(cluster, router), .. others];
    }

    /// <summary>Creates what a PgBouncer needs on its cluster. A repetition returns the same password.</summary>
    /// <exception cref="OperationException">It was not created.</exception>
    public async Task<(ManagedCluster Cluster, string Password)> PreparePoolerAsync(
        string? token,
        string name,
        CancellationToken cancellationToken
    )
    {
        var (cluster, settings) = await AdmitAsync(token, name, cancellationToken);
        if (settings.HostsBeside(cluster.Hosts).FirstOrDefault(host => host.Product != "postgresql") is { } other)
        {
            throw OperationException.Refused(
                $"PgBouncer needs PostgreSQL, and {name} runs {other.Product}. Use --haproxy."
            );
        }

        return await databases.EnsurePoolerAsync(cluster, cancellationToken);
    }

    /// <summary>Stores a PgBouncer if this manager can use it.</summary>
    /// <exception cref="OperationException">It was not stored.</exception>
    public async Task<(ManagedCluster Cluster, JoinedRouter Router)> JoinPoolerAsync(
        RouterRequest request,
        CancellationToken cancellationToken
    )
    {
        var (cluster, _) = await AdmitAsync(request.Token, request.Cluster, cancellationToken);
        var router = await CompleteAsync(request, cluster.Poolers, cancellationToken);
        var password = JoinedPoolers.PasswordOf(cluster, enrollment.Keys.Secrets);
        var admin = JoinedPoolers.AdminOf(cluster.Name, router, password, options.AuthorityFile());
        await VerifyAsync(Router.Of(admin), router, request, cancellationToken);
        await store.Setups.ChangeAsync(
            cluster.Name,
            now => now! with { Poolers = [.. now.Poolers.Where(known => known.Host != router.Host), router] },
            cancellationToken
        );
        await enrollment.ReadAsync(cancellationToken);
        return (cluster, router);
    }

    /// <returns>Whether the host was a router of any cluster.</returns>
    public async Task<bool> RemoveAsync(string host, CancellationToken cancellationToken)
    {
        var served = options
            .Stored.Clusters.Where(cluster => cluster.AllRouters().Any(router => router.Host == host))
            .ToList();
        foreach (var cluster in served)
        {
            await store.Setups.ChangeAsync(cluster.Name, now => Without(now!, host), cancellationToken);
        }

        await enrollment.ReadAsync(cancellationToken);
        return served.Count > 0;
    }

    // The password goes with the last PgBouncer, so that the next one gets another.
    private static ManagedCluster Without(ManagedCluster cluster, string host)
    {
        var poolers = cluster.Poolers.Where(router => router.Host != host).ToList();
        return cluster with
        {
            Routers = [.. cluster.Routers.Where(router => router.Host != host)],
            Poolers = poolers,
            Databases = cluster
                .Databases.Where(entry => entry.Key != PoolerAccount.Name || poolers.Count > 0)
                .ToDictionary(),
        };
    }

    private static string CheckVirtualIp(string text) =>
        text.Length == 0
        || (
            IPAddress.TryParse(text, out var address)
            && address.AddressFamily == AddressFamily.InterNetwork
            && $"{address}" == text
        )
            ? text
            : throw OperationException.Invalid("virtualIp must be an IPv4 address, or empty for none.");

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

    private async Task<(ManagedCluster Cluster, StoredSettings Settings)> AdmitAsync(
        string? token,
        string name,
        CancellationToken cancellationToken
    )
    {
        admission.CheckToken(token, isForManager: false);
        var settings = await enrollment.ReadSharedAsync(cancellationToken);
        return settings.FindCluster(name) is { } cluster and not { Accounts: null, DataLoss: null }
            ? (cluster, settings)
            : throw OperationException.NotFound(
                $"No cluster {AgentFailures.Clean(name)} was made by 'ham4db create' or 'ham4db protect'."
            );
    }

    private async Task<JoinedRouter> CompleteAsync(
        RouterRequest request,
        IReadOnlyList<JoinedRouter> known,
        CancellationToken cancellationToken
    )
    {
        var wanted = request.Router;
        var host = await Admission.CheckNameAsync(wanted.Host, wanted.AdminPort, new AllowList([]), cancellationToken);
        var present = known.FirstOrDefault(router => router.Host == host);
        return wanted with
        {
            Host = host,
            JoinedAt = time.GetUtcNow(),
            VirtualIp = CheckVirtualIp(request.VirtualIp ?? present?.VirtualIp ?? ""),
        };
    }

    private async Task VerifyAsync(
        Router managed,
        JoinedRouter router,
        RouterRequest request,
        CancellationToken cancellationToken
    )
    {
        await OpenAsync(managed, router, cancellationToken);
        if (request.VirtualIp is { Length: > 0 } && !await virtualIps.RespondsAsync(router))
        {
            throw OperationException.Refused(
                $"The manager cannot connect to port {router.AdminPort} of {router.VirtualIp}. Open that port to every manager. Cloud networks usually deliver no packets to a virtual IP."
            );
        }
    }

    private async Task OpenAsync(Router managed, JoinedRouter router, CancellationToken cancellationToken)
    {
        using var deadline = new Core.Determinism.Deadline(Timeout, time, cancellationToken);
        try
        {
            await using var session = await managed.OpenAsync([], deadline.Token);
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
                $"{managed.Name} is not the router that was just configured. Check that the name {router.Host} leads to this host. {exception.Message}"
            );
        }
    }
}
