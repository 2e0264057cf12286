using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.Agent.Joining;

/// <summary>
/// What MySQL or MariaDB stores for a password. It gets this instead, because MariaDB logs statements unchanged, and so
/// does MySQL with <c>log_raw</c>.
/// </summary>
/// <param name="running">The server's variables.</param>
internal sealed class MySqlPasswordHash(IReadOnlyDictionary<string, string> running)
{
    private const string Digits = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private const int SaltLength = 20;
    private const int Rounds = 5000;

    // The policy's first factor is a plugin, '*', or '*:' and a plugin. Before MySQL 8.4, '*' defers to another variable.
    private string DefaultPlugin =>
        running.GetValueOrDefault("authentication_policy", "").Split(',')[0].Trim('*', ':', ' ')
            is { Length: > 0 } plugin
            ? plugin
            : running.GetValueOrDefault("default_authentication_plugin", "");

    /// <summary>The clause of CREATE USER. It names the server's default plugin, because applications may support no other.</summary>
    public string Identify(string password)
    {
        var bytes = Encoding.UTF8.GetBytes(password);
        if (running["version"].Contains("MariaDB", StringComparison.Ordinal))
        {
            return $"IDENTIFIED BY PASSWORD '{Native(bytes)}'";
        }

        var salt = RandomNumberGenerator.GetString(Digits, SaltLength);
        return DefaultPlugin switch
        {
            "mysql_native_password" => $"IDENTIFIED WITH mysql_native_password AS '{Native(bytes)}'",
            "sha256_password" => $"IDENTIFIED WITH sha256_password AS '$5${salt}${Crypt(bytes, salt)}'",
            _ => $"IDENTIFIED WITH caching_sha2_password AS '$A$005${salt}{Crypt(bytes, salt)}'",
        };
    }

#pragma warning disable CA5350 // mysql_native_password is defined by this hash.
    private static string Native(byte[] password) => $"*{Convert.ToHexString(SHA1.HashData(SHA1.HashData(password)))}";
#pragma warning restore CA5350

    // SHA-crypt. The C library's cannot be used, because it cuts a salt at 16 characters.
    private static string Crypt(byte[] password, string saltText)
    {
        var salt = Encoding.ASCII.GetBytes(saltText);
        var alternate = SHA256.HashData([.. password, .. salt, .. password]);
        List<byte> start = [.. password, .. salt, .. Repeat(alternate, password.Length)];
        for (var bits = password.Length; bits > 0; bits >>= 1)
        {
            start.AddRange((bits & 1) == 1 ? alternate : password);
        }

        var digest = SHA256.HashData([.. start]);
        var ofPassword = Repeat(SHA256.HashData(Repeat(password, password.Length * password.Length)), password.Length);
        var ofSalt = Repeat(SHA256.HashData(Repeat(salt, salt.Length * (16 + digest[0]))), salt.Length);
        for (var round = 0; round < Rounds; round++)
        {
            var (first, last) = round % 2 == 1 ? (ofPassword, digest) : (digest, ofPassword);
            digest = SHA256.HashData([
                .. first,
                .. round % 3 == 0 ? [] : ofSalt,
                .. round % 7 == 0 ? [] : ofPassword,
                .. last,
            ]);
        }

        return Encode(digest);
    }

    // SHA-crypt shuffles the bytes into groups of three, and writes the low bits of each group first.
    private static string Encode(byte[] digest)
    {
        var text = new StringBuilder();
        for (var group = 0; group < 10; group++)
        {
            var at = group * 21;
            Append((digest[at % 30] << 16) | (digest[(at + 10) % 30] << 8) | digest[(at + 20) % 30], digits: 4);
        }

        Append((digest[31] << 8) | digest[30], digits: 3);
        return text.ToString();

        void Append(int bits, int digits)
        {
            for (var digit = 0; digit < digits; digit++)
            {
                text.Append(Digits[(bits >> (6 * digit)) & 63]);
            }
        }
    }

    private static byte[] Repeat(byte[] bytes, int length) =>
        [.. Enumerable.Range(0, length).Select(index => bytes[index % bytes.Length])];
}
