using Ham4Db.Core.Model;

namespace Ham4Db.Core.Ports;

/// <summary>How an instance is pointed at another source.</summary>
/// <param name="Credentials">Account to use from now on; null keeps the one that is configured.</param>
/// <param name="UseTls">Switches TLS towards the source on (true), off (false) or keeps it (null).</param>
/// <param name="Tls">Settings of TLS to use from now on, TLS being switched on; null keeps those that are configured.</param>
/// <param name="WasPrimary">The instance was a primary until now, so that its own transactions count for its position, and those that it has lost are fetched from the source.</param>
public sealed record RepointOptions(
    ReplicationCredentials? Credentials = null,
    bool? UseTls = null,
    ReplicationTls? Tls = null,
    bool WasPrimary = false
)
{
    /// <summary>Where to start in the source's binary log; null positions the instance by GTID.</summary>
    public BinlogCoordinates? Position { get; init; }

    /// <summary>The name of the channel to create on a server that has none in its cluster; empty for the default channel.</summary>
    public string Channel { get; init; } = "";

    /// <summary>The options of that channel; null leaves the server's defaults.</summary>
    public ChannelOptions? ChannelOptions { get; init; }
}
