using System.Security.Cryptography.X509Certificates;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>What joining database hosts and managers call. The join token in the body is their only credential.</summary>
internal sealed class JoinEndpoints(
    Enrollment enrollment,
    HostJoining hosts,
    ManagedMembers members,
    Audit audit,
    Ham4DbOptions options
) : IEndpointGroup
{
    private const string Example = """{"token":"...","name":"db1"}""";
    private const int ShortestHostToken = 32;

    public void Map(RouteGroupBuilder group)
    {
        group.MapGet("/join", Describe).Named("GetJoin", "The managers' CA and addresses, for a host that joins.");
        group
            .MapGet("/join/proofs/{challenge}", Prove)
            .Named("GetManagerProof", "Signs a caller's challenge, to show that the managers are behind this proxy.");
        group
            .MapPost("/join/host", JoinHostAsync)
            .Named(
                "JoinHost",
                "Admits a database host, and issues its certificate.",
                new() { Body = typeof(JoinHostBody) }
            );
        group
            .MapPost("/join/manager", JoinManagerAsync)
            .Named(
                "JoinManager",
                "Admits a manager, and gives it what all managers share.",
                new() { Body = typeof(JoinManagerBody) }
            );
    }

    public static int PortOf(string name, int? port) =>
        port is > 0 and < ushort.MaxValue
            ? port.Value
            : throw OperationException.Invalid($"{name} must be from 1 to {ushort.MaxValue - 1}.");

    private JsonHttpResult<JoinView> Describe() =>
        TypedResults.Json(new JoinView(enrollment.Keys.Trusted, enrollment.ManagerUrls), V2Json.Options);

    // A manager that ends TLS itself gives no proof, or any public certificate for its name would do in its place.
    private JsonHttpResult<ManagerProofView> Prove(string challenge)
    {
        if (!options.BehindProxy || !enrollment.IsEnabled)
        {
            throw OperationException.NotFound("Only a manager with a CA and BehindProxy gives proofs.");
        }

        if (!ManagerProof.IsChallenge(challenge))
        {
            throw OperationException.Invalid($"challenge must be {ManagerProof.ChallengeDigits} hexadecimal digits.");
        }

        using var own = X509Certificate2.CreateFromPemFile(options.ManagerFile());
        var urls = enrollment.ManagerUrls;
        var view = new ManagerProofView(own.ExportCertificatePem(), urls, ManagerProof.Sign(own, challenge, urls));
        return TypedResults.Json(view, V2Json.Options);
    }

    private async Task<JsonHttpResult<HostSettingsView>> JoinHostAsync(
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadOpenAsync<JoinHostBody>(context.Request, Example, cancellationToken);
        if (JoinedHost.EngineOf(body.Engine) is null || body.HostToken is not { Length: >= ShortestHostToken })
        {
            throw OperationException.Invalid(
                $"engine must be mariadb, mysql, postgresql or opengauss, and hostToken needs {ShortestHostToken} characters."
            );
        }

        var host = new JoinedHost
        {
            Name = body.Name ?? "",
            Product = body.Engine!,
            Port = PortOf("port", body.Port),
            PublicKey = body.PublicKey ?? "",
            TokenHash = HostJoining.Hash(body.HostToken),
        };
        var certificate = await hosts.JoinHostAsync(body.Token, host, cancellationToken);
        await AuditAsync(context, $"The database host {host.Name} has joined.");
        return TypedResults.Json(
            new HostSettingsView(certificate, enrollment.ManagerUrls, UsesTls: false, [], enrollment.Keys.Trusted),
            V2Json.Options
        );
    }

    private async Task<JsonHttpResult<ManagerSecretsView>> JoinManagerAsync(
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var body = await V2Body.ReadOpenAsync<JoinManagerBody>(context.Request, Example, cancellationToken);
        await hosts.JoinManagerAsync(body.Token, body.Name, ManagerCertificate.UrlOf(options).Port, cancellationToken);
        await AuditAsync(context, $"The manager {body.Name} has received the CA's key.");
        return TypedResults.Json(
            new ManagerSecretsView(
                enrollment.Keys.Present.KeyPem,
                enrollment.Keys.Present.Secret,
                options.Storage,
                await ReadConfigurationAsync(cancellationToken),
                enrollment.Keys.Pending,
                enrollment.Keys.TokenSalt,
                await ListPortsAsync(cancellationToken)
            ),
            V2Json.Options
        );
    }

    // A host that is down must not keep a failed manager from being replaced.
    private async Task<List<NeededPort>> ListPortsAsync(CancellationToken cancellationToken)
    {
        List<NeededPort> ports = [];
        foreach (var cluster in options.Stored.Clusters)
        {
            var topology = await members.ProbeAsync(cluster.Hosts, cancellationToken);
            var joined = options.Stored.HostsBeside(cluster.Hosts).ToList();
            var down = joined.FindAll(host =>
                topology?.Members.GetValueOrDefault(host.Key) is { IsLastCheckValid: false }
            );
            var running = joined.Except(down);
            var routers = cluster.AllRouters().Where(router => !down.Exists(host => host.Name == router.Host));
            ports.AddRange(
                running.SelectMany(
                    host => new[] { host.Port, HostJoining.AgentPort },
                    (host, port) => new NeededPort(host.Name, port)
                )
            );
            ports.AddRange(routers.Select(router => new NeededPort(router.Host, router.AdminPort)));
        }

        return [.. ports.Distinct()];
    }

    // The packages keep the file beside the CA's directory.
    private async Task<string?> ReadConfigurationAsync(CancellationToken cancellationToken)
    {
        var file = Path.GetFullPath(Path.Combine(options.AuthorityFolder, "..", "ham4db.conf.json"));
        return File.Exists(file) ? await File.ReadAllTextAsync(file, cancellationToken) : null;
    }

    private Task AuditAsync(HttpContext context, string message) =>
        audit.WriteAsync("join", "", instance: null, context.Caller(), message);
}
