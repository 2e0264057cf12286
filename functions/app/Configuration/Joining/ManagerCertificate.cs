using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Ham4Db.Functions.Configuration;

/// <summary>Keeps the certificate that a manager issues to itself.</summary>
internal static class ManagerCertificate
{
    /// <summary>The URL under which agents and other managers reach this one.</summary>
    public static Uri UrlOf(Ham4DbOptions options)
    {
        if (Uri.TryCreate(options.HTTPAdvertise, UriKind.Absolute, out var advertised))
        {
            return advertised;
        }

        var port = options.ListenAddress[(options.ListenAddress.LastIndexOf(':') + 1)..];
        return new($"https://{Environment.MachineName}:{port}");
    }

    /// <summary>Replaces the certificate if it is missing, due for renewal, or made for another name or CA.</summary>
    public static void Ensure(Ham4DbOptions options, Authority authority, DateTimeOffset now)
    {
        var path = options.ManagerFile();
        var name = UrlOf(options).IdnHost;
        if (IsCurrent(path, name, authority, now))
        {
            return;
        }

        var creation = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            creation.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using (var file = new FileStream(path + ".new", creation))
        {
            file.Write(Encoding.ASCII.GetBytes(authority.IssueForManager(name, now)));
            file.Flush(flushToDisk: true);
        }

        File.Move(path + ".new", path, overwrite: true);
    }

    private static bool IsCurrent(string path, string name, Authority authority, DateTimeOffset now)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPemFile(path);
            return certificate.MatchesHostname(name)
                && authority.HasIssued(certificate)
                && !authority.IsRenewalDue(new(certificate.NotAfter.ToUniversalTime()), now);
        }
        catch (Exception exception) when (exception is IOException or CryptographicException or ArgumentException)
        {
            return false;
        }
    }
}
