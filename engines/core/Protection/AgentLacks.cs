using Ham4Db.Core.Model;

namespace Ham4Db.Core.Protection;

/// <summary>The rest of the first condition: each server has a live agent that has proven which server it manages.</summary>
internal static class AgentLacks
{
    // PostgreSQL takes its start time after it has written postmaster.pid and allocated its shared memory.
    private static readonly TimeSpan StartSpread = TimeSpan.FromSeconds(30);

    public static IEnumerable<ProtectionLack> Of(ProtectionFacts facts) =>
        facts.Servers.Select(server => Find(server, facts.SetupOf(server.Key))).OfType<ProtectionLack>();

    /// <summary>Whether the agent and the manager see the same server. An equal address proves nothing.</summary>
    public static bool IsProven(AgentFindings agent, InstanceSnapshot server)
    {
        if (!agent.IsLoggedIn || agent.ServesDataFolder == false)
        {
            return false;
        }

        if (server.Key.Engine == DatabaseEngine.MySql)
        {
            return agent.ServerNumber != 0 && agent.ServerNumber == server.ServerNumber;
        }

        return agent.SystemIdentifier.Length > 0
            && agent.SystemIdentifier == server.ServerId
            && (server.StartedAt - agent.StartedAt)?.Duration() <= StartSpread;
    }

    // The agent of a host that is down may well be installed.
    private static string AdviseOnAgent(ClusterMember server) =>
        server.IsLastCheckValid
            ? "Start ham4db-agent on its host. If it has none, install it with the server's address as AdvertisedAddress."
            : "Start its host, and ham4db-agent there.";

    private static ProtectionLack? Find(ClusterMember server, ServerSetup? setup) =>
        setup switch
        {
            null => new(LackCode.NoAgent, "The server has no live agent.", AdviseOnAgent(server), [server.Key]),
            { Agent: null } => new(
                LackCode.AgentUnanswered,
                "The agent has not answered the manager's call.",
                "Open the agent's port to the manager, and check AgentToken or the certificates. 'ham4db check' shows the error.",
                [server.Key]
            ),
            { Agent: var agent } when server.IsLastCheckValid && !IsProven(agent, server.Snapshot) => new(
                LackCode.AgentUnproven,
                "The agent has not proven that it manages this server.",
                Remedies.PointAgent(server.Snapshot),
                [server.Key]
            ),
            _ => null,
        };
}
