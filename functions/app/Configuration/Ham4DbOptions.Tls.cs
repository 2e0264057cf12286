namespace Ham4Db.Functions.Configuration;

public sealed partial record Ham4DbOptions
{
    /// <summary>Serves HTTPS. On Azure, the platform does.</summary>
    public bool UseSSL { get; init; }

    /// <summary>The service's certificate, followed by intermediates.</summary>
    [OptionRule(File = true)]
    public string SSLCertFile { get; init; } = "";

    /// <summary>Unencrypted private key of <see cref="SSLCertFile"/>.</summary>
    [OptionRule(File = true)]
    public string SSLPrivateKeyFile { get; init; } = "";

    /// <summary>Also requires a client certificate wherever a role is required.</summary>
    public bool UseMutualTLS { get; init; }

    /// <summary>CAs for callers' certificates, instead of the system's.</summary>
    [OptionRule(File = true)]
    public string SSLCAFile { get; init; } = "";

    /// <summary>Organizational units accepted in callers' certificates; empty accepts any.</summary>
    public IReadOnlyList<string> SSLValidOUs { get; init; } = [];
}
