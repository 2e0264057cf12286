namespace Ham4Db.Functions.Configuration;

/// <summary>Supplies the TLS settings that a manager with <see cref="Ham4DbOptions.AuthorityFolder"/> leaves empty.</summary>
internal static class AuthorityDefaults
{
    public static string AuthorityFile(this Ham4DbOptions options) =>
        Path.Combine(options.AuthorityFolder, Authority.CertificateFile);

    public static string ManagerFile(this Ham4DbOptions options) =>
        Path.Combine(options.DataFolder, Authority.ManagerFile);

    public static Ham4DbOptions Apply(Ham4DbOptions options)
    {
        if (options.AuthorityFolder.Length == 0)
        {
            return options;
        }

        var own = options.ManagerFile();
        if (options.SSLCertFile.Length == 0)
        {
            options = options with { UseSSL = true, SSLCertFile = own, SSLPrivateKeyFile = own };
        }

        return options with
        {
            AgentCertFile = options.AgentCertFile.Length > 0 ? options.AgentCertFile : own,
            AgentKeyFile = options.AgentCertFile.Length > 0 ? options.AgentKeyFile : own,
        };
    }
}
