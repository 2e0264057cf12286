using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.OpenGaussAgent.Instances;

/// <summary>The source that a replica receives from, or tries to.</summary>
/// <param name="Digest">Identifies the source's address; empty if there is none or the receiver is stopped.</param>
/// <param name="IsConnected">The receiver is connected.</param>
internal sealed record FollowedSource(string Digest, bool IsConnected)
{
    public static FollowedSource None { get; } = new("", false);

    public static FollowedSource At(string address, bool isConnected) =>
        new(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(address))), isConnected);
}
