using System.Security.Cryptography;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Work;

/// <summary>Admits database hosts and managers, renews the hosts' certificates, and removes hosts that are in no cluster.</summary>
internal sealed class HostJoining(
    Enrollment enrollment,
    Admission admission,
    AllowList allowed,
    AgentDirectory agents,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time
)
{
    /// <summary>A joined host's agent listens on this port and the next.</summary>
    public const int AgentPort = 15000;

    public static string Hash(string token) =>
        Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(token)));

    /// <returns>The host's certificate.</returns>
    /// <exception cref="OperationException">The host is not admitted, and nothing was stored.</exception>
    public async Task<string> JoinHostAsync(string? tokenText, JoinedHost wanted, CancellationToken cancellationToken)
    {
        var token = admission.CheckToken(tokenText, isForManager: false);
        var name = await Admission.CheckNameAsync(wanted.Name, wanted.Port, allowed, cancellationToken);
        if (name is "localhost" or "127.0.0.1")
        {
            throw OperationException.Refused(
                $"{name} leads to another machine on every host. Use --address with this host's name."
            );
        }

        if (token.Replaces.Length > 0 && token.Replaces != name)
        {
            throw OperationException.Refused(
                $"The token admits only {token.Replaces}. Check this host's name, or use --address."
            );
        }

        var settings = await enrollment.ReadSharedAsync(cancellationToken);
        var (certificate, expiry) = Issue(wanted with { Name = name });
        await store.Hosts.ChangeAsync(
            name,
            isManager: false,
            known =>
            {
                Admission.EnsureNotRemoved(known, token);
                EnsureFree(known, wanted, settings.ClusterOf(name), token);
                return wanted with { Name = name, JoinedAt = time.GetUtcNow(), CertificateExpiresAt = expiry };
            },
            cancellationToken
        );
        await enrollment.ReadAsync(cancellationToken);
        return certificate;
    }

    /// <exception cref="OperationException">The manager is not admitted, and nothing was stored.</exception>
    public async Task JoinManagerAsync(string? tokenText, string? given, int port, CancellationToken cancellationToken)
    {
        var token = admission.CheckToken(tokenText, isForManager: true);
        var name = await Admission.CheckNameAsync(given, port, new AllowList([]), cancellationToken);
        if (!StoreAddress.IsOne(options.Storage))
        {
            throw OperationException.Refused(
                "The first manager keeps its store to itself. Run 'ham4db storage share CLUSTER' on its host."
            );
        }

        var known = (await enrollment.ReadSharedAsync(cancellationToken)).FindManager(name);
        Admission.EnsureNotRemoved(known, token);
        await store.Hosts.ChangeAsync(
            name,
            isManager: true,
            now => now is null ? null : now with { RemovedAt = null },
            cancellationToken
        );
    }

    /// <summary>Stores the hashes of the CAs that a host has loaded, if they have changed.</summary>
    public async Task RecordKeysAsync(
        JoinedHost host,
        string trusts,
        string issuedBy,
        CancellationToken cancellationToken
    )
    {
        if ((host.Trusts, host.IssuedBy) != (trusts, issuedBy))
        {
            await store.Hosts.ChangeAsync(
                host,
                now => now is null ? null : now with { Trusts = trusts, IssuedBy = issuedBy },
                cancellationToken
            );
        }
    }

    /// <returns>A new certificate; null if the host's present one needs no renewal.</returns>
    public async Task<string?> RenewAsync(
        JoinedHost host,
        DateTimeOffset? expiresAt,
        string? issuedBy,
        CancellationToken cancellationToken
    )
    {
        var keys = enrollment.Keys;
        var isOfOldAuthority =
            keys.Stage == KeyStage.InUse && issuedBy is not null && issuedBy != AuthorityPin.Of(keys.Issuer.Pem);
        if (expiresAt is { } present && !keys.Issuer.IsRenewalDue(present, time.GetUtcNow()) && !isOfOldAuthority)
        {
            return null;
        }

        var (certificate, expiry) = Issue(host);
        await store.Hosts.ChangeAsync(
            host,
            now => now is null ? null : now with { CertificateExpiresAt = expiry },
            cancellationToken
        );
        return certificate;
    }

    /// <summary>Returns when no manager that has its store accepts an earlier join token.</summary>
    public async Task RevokeTokensAsync(CancellationToken cancellationToken)
    {
        await enrollment.ReadSharedAsync(cancellationToken);
        _ = await store.Hosts.ChangeAsync(
            ManagerCertificate.UrlOf(options).IdnHost,
            isManager: true,
            own => own is null ? null : own with { TokensRevokedAt = time.GetUtcNow() },
            cancellationToken
        ) ?? throw OperationException.Refused("The manager has not finished starting. Try again.");
        await enrollment.ReadAsync(cancellationToken);
        await Task.Delay(enrollment.HasPeers ? Enrollment.Spread : TimeSpan.Zero, time, cancellationToken);
    }

    /// <summary>From now on, managers refuse the host's token and do not discover its server.</summary>
    public async Task RevokeAsync(JoinedHost host, CancellationToken cancellationToken)
    {
        await store.Hosts.ChangeAsync(
            host,
            now => now! with { RemovedAt = now.RemovedAt ?? time.GetUtcNow(), PublicKey = "", TokenHash = "" },
            cancellationToken
        );
        if (host.IsManager)
        {
            await enrollment.ReadAsync(cancellationToken);
            return;
        }

        if (options.Stored.ClusterOf(host.Name) is { } cluster)
        {
            await store.Setups.ChangeAsync(
                cluster.Name,
                now =>
                    now! with
                    {
                        Hosts = [.. now.Hosts.Except([host.Name])],
                        Installed = [.. now.Installed.Except([host.Name])],
                    },
                cancellationToken
            );
        }

        await enrollment.ReadAsync(cancellationToken);
        await agents.ForgetAsync(AgentId.Of(host.Name, AgentPort), cancellationToken);
    }

    private static void EnsureFree(JoinedHost? known, JoinedHost wanted, ManagedCluster? cluster, JoinToken token)
    {
        if (cluster is null || known is null)
        {
            return;
        }

        if ((known.Product, known.Port) != (wanted.Product, wanted.Port))
        {
            throw OperationException.Refused(
                $"{known.Name} is in the cluster {cluster.Name} with {known.Product} on port {known.Port}. To change that, run 'ham4db hosts remove {known.Name}' first."
            );
        }

        // A token replaces a host once, so that it cannot take over the new one too.
        if (known.TokenHash != wanted.TokenHash && (token.Replaces.Length == 0 || known.JoinedAt > token.IssuedAt))
        {
            throw OperationException.Refused(
                $"Another host has joined as {known.Name}, and is in the cluster {cluster.Name}. If this is its reinstallation, join with a token from 'ham4db token --replace {known.Name}'. Otherwise run 'ham4db hosts remove {known.Name}' first."
            );
        }
    }

    private (string Pem, DateTimeOffset Expiry) Issue(JoinedHost host)
    {
        try
        {
            return enrollment.Keys.Issuer.IssueForHost(
                host.Name,
                Convert.FromBase64String(host.PublicKey),
                time.GetUtcNow()
            );
        }
        catch (Exception exception) when (exception is FormatException or CryptographicException)
        {
            throw OperationException.Invalid("publicKey is not a SubjectPublicKeyInfo in Base64.");
        }
    }
}
