using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Functions.Configuration;

/// <summary>
/// Ham4Db's accounts in one cluster. A rotation alternates between two sets of names, so that the old passwords work
/// until every server, agent and manager has the new ones.
/// </summary>
internal sealed record ClusterAccounts(string Set, string ManagerPassword, string AgentPassword, string ReplicaPassword)
{
    public static IReadOnlyList<string> PrivilegedNames { get; } =
    ["ham4db_manager_a", "ham4db_manager_b", "ham4db_agent_a", "ham4db_agent_b"];

    public string Manager => $"ham4db_manager_{Set}";

    public string Agent => $"ham4db_agent_{Set}";

    public ReplicationCredentials Replica =>
        new($"ham4db_replica_{Set}", ReplicaPassword)
        {
            PassFile = $"{AuthorityPin.HostFolder}/{AuthorityPin.PassFileName}",
        };

    /// <summary>The replication account of the other set, which no replica should use.</summary>
    public string RetiredReplica => $"ham4db_replica_{OtherThan(Set)}";

    public static bool IsReplica(string? user) => user is "ham4db_replica_a" or "ham4db_replica_b";

    public static ClusterAccounts After(ClusterAccounts? current) =>
        new(
            OtherThan(current?.Set),
            SharedSecret.NewPassword(),
            SharedSecret.NewPassword(),
            SharedSecret.NewPassword()
        );

    /// <summary>New accounts of the set that an agent does not use; null if its account is none of Ham4Db's.</summary>
    public static ClusterAccounts? Beside(string agentAccount) =>
        PrivilegedNames.Contains(agentAccount) ? After(new(agentAccount[^1..], "", "", "")) : null;

    public static ClusterAccounts? Decrypt(string? encrypted, SharedSecret secret) =>
        encrypted is not null && secret.Decrypt(encrypted).Split(' ') is [var set, var manager, var agent, var replica]
            ? new(set, manager, agent, replica)
            : null;

    /// <summary>A step of the setup that is about these accounts.</summary>
    public SetupRequest ToRequest(SetupStep step, bool requiresTls) =>
        new()
        {
            Step = step,
            RequiresTls = requiresTls,
            Manager = new() { User = Manager, Password = ManagerPassword },
            Agent = new() { User = Agent, Password = AgentPassword },
            Replica = new() { User = Replica.User, Password = Replica.Password },
        };

    public string Encrypt(SharedSecret secret) =>
        secret.Encrypt($"{Set} {ManagerPassword} {AgentPassword} {ReplicaPassword}");

    public override string ToString() => $"accounts {Set} (passwords hidden)";

    private static string OtherThan(string? set) => set == "a" ? "b" : "a";
}
