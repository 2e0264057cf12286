using System.Security.Cryptography;
using System.Text.Json;

namespace Ham4Db.Functions.Configuration;

/// <summary>How far a manager has come in replacing its CA and its secret.</summary>
public enum KeyStage
{
    /// <summary>No replacement is under way.</summary>
    None,

    /// <summary>It accepts the new keys, and still issues and encrypts with the old ones.</summary>
    Trusted,

    /// <summary>It issues and encrypts with the new keys, and still accepts the old ones.</summary>
    InUse,
}

/// <summary>A CA and a secret that replace the present ones.</summary>
/// <param name="Stage">How far that has come. At none, they have replaced them.</param>
/// <param name="Pem">The CA's certificates.</param>
/// <param name="KeyPem">The CA's key.</param>
/// <param name="Secret">The key that encrypts stored passwords.</param>
internal sealed record NextKeys(KeyStage Stage, string Pem, string KeyPem, string Secret)
{
    public static NextKeys Of(Authority authority, KeyStage stage) =>
        new(stage, authority.Pem, authority.KeyPem, authority.Secret);

    public override string ToString() => $"keys at the stage {Stage}";
}

/// <summary>
/// The keys in a manager's CA directory. A replacement takes each stage on every manager before any takes the next, so
/// that nobody is shown a certificate or a password that it cannot read.
/// </summary>
/// <param name="Present">The CA and the secret.</param>
internal sealed record KeyRing(Authority Present)
{
    /// <summary>It is written first and outranks the other files, so an interrupted change leaves usable keys.</summary>
    public const string NextFile = "next.json";
    public const string SaltFile = "token.salt";

    public Authority? Next { get; init; }

    public KeyStage Stage { get; init; }

    /// <summary>What makes the administrator's token another one; empty for the first.</summary>
    public string TokenSalt { get; init; } = "";

    /// <summary>The certificates of every CA that hosts must accept.</summary>
    public string Trusted => Present.Pem + Next?.Pem;

    public Authority Issuer => Stage == KeyStage.InUse ? Next! : Present;

    /// <summary>It encrypts with the issuer's secret, and decrypts with either.</summary>
    public SharedSecret Secrets => new(Issuer.Secret, Stage == KeyStage.InUse ? Present.Secrets : Next?.Secrets);

    /// <summary>It signs tokens. The old secret may have leaked, and a token for a manager yields the new one.</summary>
    public SharedSecret Signer => (Next ?? Present).Secrets;

    /// <summary>The administrator's token. It is derived, so that a manager that joins needs no copy.</summary>
    public string AdminToken => Signer.Sign($"admin{TokenSalt}");

    public NextKeys? Pending => Next is null ? null : NextKeys.Of(Next, Stage);

    /// <exception cref="CryptographicException">These are not a CA and its key.</exception>
    public static KeyRing Of(string trusted, string keyPem, string secret, NextKeys? next, string tokenSalt)
    {
        var newer = next is null ? null : new Authority(next.Pem, next.KeyPem, next.Secret);
        if (next is { Stage: KeyStage.None })
        {
            return new(newer!) { TokenSalt = tokenSalt };
        }

        var isListed = next is not null && trusted.EndsWith(next.Pem, StringComparison.Ordinal);
        return new(new Authority(isListed ? trusted[..^next!.Pem.Length] : trusted, keyPem, secret))
        {
            Next = newer,
            Stage = next?.Stage ?? KeyStage.None,
            TokenSalt = tokenSalt,
        };
    }

    /// <exception cref="CryptographicException">A file is damaged.</exception>
    public static KeyRing Load(string folder) =>
        Of(
            File.ReadAllText(Path.Combine(folder, Authority.CertificateFile)),
            File.ReadAllText(Path.Combine(folder, Authority.KeyFile)),
            File.ReadAllText(Path.Combine(folder, Authority.SecretFile)),
            ReadIfPresent(folder, NextFile) is { } next ? ParseNext(next) : null,
            ReadIfPresent(folder, SaltFile)?.Trim() ?? ""
        );

    public override string ToString() => $"keys at the stage {Stage}";

    private static string? ReadIfPresent(string folder, string name) =>
        File.Exists(Path.Combine(folder, name)) ? File.ReadAllText(Path.Combine(folder, name)) : null;

    private static NextKeys ParseNext(string text)
    {
        const string Damage = $"{NextFile} is damaged.";
        try
        {
            return
                JsonSerializer.Deserialize<NextKeys>(text) is { Pem: not null, KeyPem: not null, Secret: not null } next
                ? next
                : throw new CryptographicException(Damage);
        }
        catch (JsonException exception)
        {
            throw new CryptographicException(Damage, exception);
        }
    }
}
