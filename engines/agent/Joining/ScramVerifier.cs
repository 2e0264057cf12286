using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.Agent.Joining;

/// <summary>What PostgreSQL stores for a password. It gets this instead, because it records statements unchanged.</summary>
/// <remarks>A verifier also serves the <c>md5</c> lines of pg_hba.conf, whatever <c>password_encryption</c> is.</remarks>
internal static class ScramVerifier
{
    private const int Iterations = 4096;
    private const int SaltBytes = 16;

    /// <param name="password">It has passed <see cref="SetupNames"/>, so it is ASCII, which SASLprep leaves unchanged.</param>
    public static string Of(string password)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltBytes);
        var salted = Rfc2898DeriveBytes.Pbkdf2(
            Encoding.UTF8.GetBytes(password),
            salt,
            Iterations,
            HashAlgorithmName.SHA256,
            SHA256.HashSizeInBytes
        );
        var storedKey = Convert.ToBase64String(SHA256.HashData(HMACSHA256.HashData(salted, "Client Key"u8)));
        var serverKey = Convert.ToBase64String(HMACSHA256.HashData(salted, "Server Key"u8));
        return $"SCRAM-SHA-256${Iterations}:{Convert.ToBase64String(salt)}${storedKey}:{serverKey}";
    }
}
