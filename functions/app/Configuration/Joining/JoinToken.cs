using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Functions.Configuration;

/// <summary>The permission to join. It is signed and not stored, so every manager accepts it.</summary>
/// <param name="IsForManager">It admits a manager, which receives the CA's key. Otherwise it admits hosts and routers.</param>
/// <param name="IssuedAt">When it was made.</param>
/// <param name="ExpiresAt">When it expires.</param>
internal sealed record JoinToken(bool IsForManager, DateTimeOffset IssuedAt, DateTimeOffset ExpiresAt)
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(2);

    /// <summary>The only host that it admits, in place of the one that has joined with that name; empty for any new host.</summary>
    public string Replaces { get; init; } = "";

    /// <summary>Null unless these managers have made the text.</summary>
    public static JoinToken? Read(string? text, KeyRing keys)
    {
        if (text?.Split('.') is not [var role, var issued, var expires, var signature, _])
        {
            return null;
        }

        var expected = Encoding.UTF8.GetBytes(keys.Signer.Sign($"{role}.{issued}.{expires}"));
        return CryptographicOperations.FixedTimeEquals(expected, Encoding.UTF8.GetBytes(signature))
            ? new(role == "manager", TimeOf(issued), TimeOf(expires)) { Replaces = ReplacedIn(role) }
            : null;
    }

    public string Write(KeyRing keys)
    {
        // A name may contain dots, which separate the token's parts.
        var role = IsForManager ? "manager" : $"host{Convert.ToHexStringLower(Encoding.UTF8.GetBytes(Replaces))}";
        var signed = $"{role}.{IssuedAt.ToUnixTimeMilliseconds():x}.{ExpiresAt.ToUnixTimeMilliseconds():x}";
        return $"{signed}.{keys.Signer.Sign(signed)}.{AuthorityPin.Of(keys.Trusted)}";
    }

    private static string ReplacedIn(string role) =>
        role == "manager" ? "" : Encoding.UTF8.GetString(Convert.FromHexString(role["host".Length..]));

    private static DateTimeOffset TimeOf(string digits) =>
        DateTimeOffset.FromUnixTimeMilliseconds(
            long.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture)
        );
}
