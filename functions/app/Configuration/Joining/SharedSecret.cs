using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.Functions.Configuration;

/// <summary>The key that all managers share. It never enters the store, so a copy of the store reveals no password.</summary>
internal sealed class SharedSecret
{
    private const int KeyDigits = 64;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly byte[] _key;
    private readonly SharedSecret? _other;

    /// <param name="key">Its hexadecimal digits.</param>
    /// <param name="other">While the secret is being replaced, the one that other managers may encrypt with.</param>
    /// <exception cref="CryptographicException">The key is damaged.</exception>
    public SharedSecret(string key, SharedSecret? other = null)
    {
        _other = other;
        _key =
            key.Length == KeyDigits && key.All(char.IsAsciiHexDigit)
                ? Convert.FromHexString(key)
                : throw new CryptographicException($"The secret is not {KeyDigits} hexadecimal digits.");
    }

    public static string NewKey() => RandomNumberGenerator.GetHexString(KeyDigits, lowercase: true);

    /// <summary>A password that needs no quoting, fits a replica's 32 characters, and passes MySQL's default policy.</summary>
    public static string NewPassword() => $"H-{RandomNumberGenerator.GetHexString(28, lowercase: true)}a1";

    public string Sign(string text) => Convert.ToHexStringLower(Derive($"sign:{text}"))[..32];

    public string Encrypt(string text)
    {
        var plain = Encoding.UTF8.GetBytes(text);
        var all = new byte[NonceBytes + TagBytes + plain.Length];
        RandomNumberGenerator.Fill(all.AsSpan(0, NonceBytes));
        using var cipher = new AesGcm(Derive("encrypt"), TagBytes);
        cipher.Encrypt(
            all.AsSpan(0, NonceBytes),
            plain,
            all.AsSpan(NonceBytes + TagBytes),
            all.AsSpan(NonceBytes, TagBytes)
        );
        return Convert.ToBase64String(all);
    }

    /// <exception cref="CryptographicException">Another key has encrypted it.</exception>
    public string Decrypt(string encrypted) => IsOfOther(encrypted) ? _other!.Decrypt(encrypted) : Open(encrypted);

    /// <summary>The same text, encrypted with this secret instead of the other one.</summary>
    public string Renew(string encrypted) => IsOfOther(encrypted) ? Encrypt(Decrypt(encrypted)) : encrypted;

    /// <summary>Whether only the other secret could decrypt a text.</summary>
    public bool IsOfOther(string encrypted)
    {
        if (_other is null)
        {
            return false;
        }

        try
        {
            _ = Open(encrypted);
            return false;
        }
        catch (AuthenticationTagMismatchException)
        {
            return true;
        }
    }

    private string Open(string encrypted)
    {
        var all = Convert.FromBase64String(encrypted);
        var plain = new byte[all.Length - NonceBytes - TagBytes];
        using var cipher = new AesGcm(Derive("encrypt"), TagBytes);
        cipher.Decrypt(
            all.AsSpan(0, NonceBytes),
            all.AsSpan(NonceBytes + TagBytes),
            all.AsSpan(NonceBytes, TagBytes),
            plain
        );
        return Encoding.UTF8.GetString(plain);
    }

    private byte[] Derive(string purpose) => HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(purpose));
}
