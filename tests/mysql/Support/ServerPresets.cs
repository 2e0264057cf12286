using Ham4Db.Topologies;

namespace Ham4Db.Engines.MySql.Tests.Support;

/// <summary>What servers do unless they are told otherwise.</summary>
internal static class ServerPresets
{
    /// <summary>Whether a replica encrypts its connection to its source.</summary>
    public static bool ReplicatesOverTls(this DatabaseServer server) =>
        !server.Flavor.IsMariaDb || server.Version >= new Version(11, 8);
}
