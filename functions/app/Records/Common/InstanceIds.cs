using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.Functions.Records;

/// <summary>Instance IDs that contain a host name, which can be longer than an ID may be.</summary>
public static class InstanceIds
{
    // The limit of the Durable Task Scheduler.
    private const int MaxLength = 100;

    /// <summary>Joins a prefix and an address, or the address's hash if the ID would be too long.</summary>
    public static string Of(string prefix, string address)
    {
        var id = $"{prefix}:{address}";
        return id.Length <= MaxLength
            ? id
            : $"{prefix}:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(address)))}";
    }
}
