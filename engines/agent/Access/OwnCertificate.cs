using Ham4Db.Engines.Shared.Tls;
using Ham4Db.OpenGaussAgent.Configuration;

namespace Ham4Db.OpenGaussAgent.Access;

/// <summary>The certificate with which the agent serves.</summary>
internal sealed class OwnCertificate(AgentOptions options)
{
    /// <summary>Null without TLS.</summary>
    public RenewedCertificate? Files { get; } =
        options.Access.UsesTls ? new(options.Access.CertificateFile, options.Access.KeyFile) : null;
}
