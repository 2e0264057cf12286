using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The CA directory of a manager that was installed from the package, and the files of an operator's own CA.</summary>
internal static class KeyFiles
{
    private const string Folder = ManagerInstallation.AuthorityFolder;

    public static bool Exist => File.Exists(Path.Combine(Folder, Authority.CertificateFile));

    public static Option<string> CertificateOption(string purpose) =>
        new("--ca-cert")
        {
            Description = $"{purpose}: its certificate, followed by those above it.",
            HelpName = "file",
        };

    public static Option<string> KeyOption() =>
        new("--ca-key") { Description = "The unencrypted key of --ca-cert.", HelpName = "file" };

    public static KeyRing Load()
    {
        try
        {
            return KeyRing.Load(Folder);
        }
        catch (Exception exception) when (exception is IOException or CryptographicException)
        {
            throw new CliException(
                ExitCodes.Configuration,
                $"The CA in {Folder} cannot be used. Copy that directory from another manager or a backup. {exception.Message}",
                exception
            );
        }
    }

    /// <returns>Whether anything has changed.</returns>
    public static async Task<bool> SaveAsync(KeyRing keys)
    {
        var isChanged = keys.TokenSalt.Length > 0 && await WriteAsync(KeyRing.SaltFile, keys.TokenSalt + "\n");
        var pending = keys.Pending ?? NextKeys.Of(keys.Present, KeyStage.None);
        isChanged |= await WriteAsync(KeyRing.NextFile, JsonSerializer.Serialize(pending)) && keys.Next is not null;
        isChanged |= await WriteAsync(Authority.KeyFile, keys.Present.KeyPem);
        isChanged |= await WriteAsync(Authority.SecretFile, keys.Present.Secret + "\n");

        // The certificate is last, because its presence shows that the CA is complete.
        isChanged |= await SystemSetup.WriteAsync(
            Path.Combine(Folder, Authority.CertificateFile),
            keys.Trusted,
            SystemSetup.ForAll
        );
        if (keys.Next is null)
        {
            File.Delete(Path.Combine(Folder, KeyRing.NextFile));
        }

        return isChanged;
    }

    /// <returns>The CA with a new secret; null if no file is named.</returns>
    public static Authority? ReadOwn(string? certificateFile, string? keyFile, DateTimeOffset now)
    {
        if (certificateFile is null && keyFile is null)
        {
            return null;
        }

        if (certificateFile is null || keyFile is null)
        {
            throw new CliException(ExitCodes.Usage, "--ca-cert and --ca-key are needed together.");
        }

        try
        {
            // Only the certificates are published, even if the file also holds the key.
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(certificateFile);
            var authority = new Authority(
                chain.ExportCertificatePems() + "\n",
                File.ReadAllText(keyFile),
                SharedSecret.NewKey()
            );
            using var trial = X509Certificate2.CreateFromPem(authority.IssueForManager("localhost", now));
            return authority.HasIssued(trial)
                ? authority
                : throw new CryptographicException(
                    "What it issues is not valid. Append the certificates up to the root, and check its expiry and constraints."
                );
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException
            )
        {
            throw new CliException(
                ExitCodes.Usage,
                $"{certificateFile} and {keyFile} cannot be used as a CA: {exception.Message}",
                exception
            );
        }
    }

    private static Task<bool> WriteAsync(string name, string text) =>
        SystemSetup.WriteAsync(Path.Combine(Folder, name), text, SystemSetup.ForGroup, ManagerInstallation.Owner);
}
