using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Instances;

/// <summary>The source that a replica receives from, or tries to.</summary>
/// <param name="Digest">Identifies the source's address; empty if there is none or the receiver is stopped.</param>
/// <param name="IsConnected">The receiver is connected.</param>
internal sealed record FollowedSource(string Digest, bool IsConnected)
{
    /// <summary>Tells the replica's server process from its next one; null from an agent of an earlier release.</summary>
    public string? Process { get; init; }

    /// <summary>The server runs under elections without a link, and gets one when its agent has logged in to the primary.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AwaitsLink { get; init; }

    public static FollowedSource None { get; } = new("", false);

    /// <summary>A standby that chooses its own source, has none, and is not locked out of any.</summary>
    public static FollowedSource Searching { get; } = new("searching", false);

    /// <summary>A standby that may connect to only one source, and has not reached it.</summary>
    public static FollowedSource Pinned { get; } = new("pinned", false);

    /// <summary>The source of an openGauss standby.</summary>
    public static FollowedSource Of(Instance standby) =>
        standby switch
        {
            { Answers: true, Receiver.Channel: { RemoteAddress.Length: > 0 } channel } => At(
                $"{channel.RemoteAddress}:{channel.RemotePort}",
                isConnected: true
            ),
            {
                Answers: true,
                Role: Role.Standby,
                State: not State.Promoting,
                ConnectionMode: ConnectionMode.ConnectionPolling
            } => Searching,
            { Answers: true, Role: Role.Standby, ConnectionMode: ConnectionMode.ConnectionSpecify } => Pinned,
            _ => None,
        };

    public static FollowedSource At(string address, bool isConnected) =>
        new(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(address))), isConnected);
}
