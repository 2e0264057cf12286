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
internal sealed class StandInManager(WebApplication app, X509Certificate2 certificate) : IAsyncDisposable
{
    public string Address => app.Urls.Single();

    public string Authority => certificate.ExportCertificatePem();

    public string JoinToken =>
        $"host.0.0.0.{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Authority)))[..32]}";

    public static async Task<StandInManager> StartAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        var certificate = new CertificateRequest("CN=Ham4Db manager", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            now.AddDays(-1),
            now.AddDays(1)
        );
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
                    authority = certificate.ExportCertificatePem(),
                    managers = app.Urls,
                    certificate = $"certificate from {context.Request.Path}\n",
                },
                context.RequestAborted
            )
        );
        await app.StartAsync(TestContext.Current.CancellationToken);
        return new(app, certificate);
    }

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        certificate.Dispose();
    }
}
