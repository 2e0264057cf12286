using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.Functions.Publishing;

/// <summary>The client's side of SCRAM-SHA-256 (RFC 5802), without channel binding.</summary>
internal sealed class ScramExchange(string password)
{
    private const int MaxIterations = 1_000_000;

    private readonly string _nonce = Convert.ToBase64String(RandomNumberGenerator.GetBytes(18));
    private string? _signature;

    public string First => $"n,,n=,r={_nonce}";

    public string Answer(string challenge)
    {
        if (
            challenge.Split(',') is not [['r', '=', .. var nonce], ['s', '=', .. var salt], ['i', '=', .. var count]]
            || !nonce.StartsWith(_nonce, StringComparison.Ordinal)
            || !int.TryParse(count, CultureInfo.InvariantCulture, out var iterations)
            || iterations is < 1 or > MaxIterations
        )
        {
            throw new RouterException("its SCRAM challenge is not valid");
        }

        var salted = Rfc2898DeriveBytes.Pbkdf2(
            password,
            Convert.FromBase64String(salt),
            iterations,
            HashAlgorithmName.SHA256,
            SHA256.HashSizeInBytes
        );
        var final = $"c=biws,r={nonce}";
        var transcript = Encoding.UTF8.GetBytes($"n=,r={_nonce},{challenge},{final}");
        var clientKey = HMACSHA256.HashData(salted, "Client Key"u8);
        var serverKey = HMACSHA256.HashData(salted, "Server Key"u8);
        var mask = HMACSHA256.HashData(SHA256.HashData(clientKey), transcript);
        var proof = clientKey.Zip(mask, (left, right) => (byte)(left ^ right)).ToArray();
        _signature = "v=" + Convert.ToBase64String(HMACSHA256.HashData(serverKey, transcript));
        return $"{final},p={Convert.ToBase64String(proof)}";
    }

    public void Verify(string signature)
    {
        if (signature != _signature)
        {
            throw new RouterException("its SCRAM signature is not valid");
        }
    }
}
