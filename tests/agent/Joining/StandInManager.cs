using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Agent.Tests.Joining;

/// <summary>Accepts every host, and gives it a new certificate at every request.</summary>
internal sealed class StandInManager(WebApplication app, X509Certificate2 certificate, string authority)
    : IAsyncDisposable
{
    public string Address => app.Urls.Single();

    public string Authority => authority;

    public string JoinToken =>
        $"host.0.0.0.{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Authority)))[..32]}";

    public static async Task<StandInManager> StartAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuer = new CertificateRequest("CN=Ham4Db CA", issuerKey, HashAlgorithmName.SHA256)
        {
            CertificateExtensions = { X509BasicConstraintsExtension.CreateForCertificateAuthority() },
        }.CreateSelfSigned(now.AddDays(-2), now.AddDays(2));
        using var issued = new CertificateRequest("CN=Ham4Db manager", key, HashAlgorithmName.SHA256).Create(
            issuer,
            now.AddDays(-1),
            now.AddDays(1),
            [1]
        );
        var certificate = issued.CopyWithPrivateKey(key);
        var authority = issuer.ExportCertificatePem();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server =>
            server.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate))
        );
        var app = builder.Build();
        app.Run(context =>
            context.Response.WriteAsJsonAsync(
                new
                {
                    authority,
                    managers = app.Urls,
                    certificate = $"certificate from {context.Request.Path}\n",
                },
                context.RequestAborted
            )
        );
        await app.StartAsync(TestContext.Current.CancellationToken);
        return new(app, certificate, authority);
    }

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        certificate.Dispose();
    }
}
