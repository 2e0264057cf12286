using Ham4Db.Agent.Configuration;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agent.Access;

/// <summary>The certificate with which the agent serves.</summary>
internal sealed class OwnCertificate(AgentOptions options)
{
    /// <summary>Null without TLS.</summary>
    public RenewedCertificate? Files { get; } =
        options.Access.UsesTls ? new(options.Access.CertificateFile, options.Access.KeyFile) : null;
}
