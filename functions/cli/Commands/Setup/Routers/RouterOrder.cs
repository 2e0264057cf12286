using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The arguments of <c>router add</c> that every kind of router needs.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Host">The name by which the managers reach this host.</param>
/// <param name="Token">The join token.</param>
/// <param name="Port">The port for applications; null for the default.</param>
/// <param name="Time">The clock.</param>
internal sealed record RouterOrder(string Cluster, string Host, string Token, int? Port, TimeProvider Time)
{
    public static string FingerprintOf(string certificate)
    {
        using var parsed = X509Certificate2.CreateFromPem(certificate);
        return parsed.GetCertHashString(HashAlgorithmName.SHA256);
    }

    /// <summary>The body with which a router is registered.</summary>
    public JsonObject ToRequest(int? port, int adminPort, string certificate) =>
        new()
        {
            ["token"] = Token,
            ["name"] = Host,
            ["cluster"] = Cluster,
            ["port"] = port,
            ["adminPort"] = adminPort,
            ["fingerprint"] = FingerprintOf(certificate),
        };

    /// <summary>The router's certificate with its key. Managers accept only this one, so it needs no CA and no renewal.</summary>
    public async Task<string> ReadOrCreateCertificateAsync(string file) =>
        await SystemSetup.ReadAsync(file) ?? NewCertificate(Time.GetUtcNow());

    private static string NewCertificate(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest(
            "CN=Ham4Db router",
            key,
            HashAlgorithmName.SHA256
        ).CreateSelfSigned(now.AddDays(-1), now.AddYears(20));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }
}
