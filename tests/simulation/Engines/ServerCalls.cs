using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Engines;

/// <summary>Translates between simulated servers and the product's keys and failures.</summary>
internal static class ServerCalls
{
    public static InstanceKey Key(this Server server)
    {
        var engine = server switch
        {
            BinlogServer => DatabaseEngine.MySql,
            PostgreSqlServer => DatabaseEngine.PostgreSql,
            _ => DatabaseEngine.OpenGauss,
        };
        return new(engine, server.Host.Address, server.Port);
    }

    /// <summary>It also stands for a rule that an operator has registered.</summary>
    public static PromotionRule? DetectedRule(this Server server) =>
        server.Setup.HasPreferredServer && server.Number == server.Setup.SourceOf.Count ? PromotionRule.Prefer : null;

    public static ProbeFailure At(this CallFailure failure, InstanceKey key) =>
        failure switch
        {
            CallFailure.Refused => new(ProbeFailureKind.Refused, $"{key} refused the connection"),
            CallFailure.Disconnected => new(ProbeFailureKind.Disconnected, $"{key} closed the connection"),
            _ => new(ProbeFailureKind.Timeout, $"{key} did not respond in time"),
        };
}
