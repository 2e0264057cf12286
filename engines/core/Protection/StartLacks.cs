using Ham4Db.Core.Model;

namespace Ham4Db.Core.Protection;

/// <summary>The third condition: every server starts unable to accept writes, and no application account can override that.</summary>
/// <remarks>
/// PostgreSQL and openGauss have no read-only start. A former primary cannot acknowledge a commit without its standbys,
/// which is the second condition. Its agent makes PostgreSQL start as a standby, and stops openGauss.
/// </remarks>
internal static class StartLacks
{
    public const string StartWithoutAcknowledging =
        "Set rpl_semi_sync_slave_enabled or rpl_semi_sync_replica_enabled to OFF in my.cnf. On a joined host, the managers do that.";

    private const int MostNames = 10;

    public static IEnumerable<ProtectionLack> Of(ProtectionFacts facts) =>
        facts.Reachable.SelectMany(server => OfServer(facts, server.Snapshot).Concat(OfPlacement(facts, server)));

    private static IEnumerable<ProtectionLack> OfPlacement(ProtectionFacts facts, ClusterMember server)
    {
        if (
            facts.SetupOf(server.Key)?.Agent is { StartsAcknowledging: true }
            && !facts.Topology.MayStartAcknowledging(server)
        )
        {
            yield return new(
                LackCode.StartsAcknowledging,
                "After a restart, the server may acknowledge commits although its placement forbids that.",
                StartWithoutAcknowledging,
                [server.Key]
            );
        }
    }

    private static IEnumerable<ProtectionLack> OfServer(ProtectionFacts facts, InstanceSnapshot server)
    {
        // An agent that predates the inspection says nothing of its data directory.
        var setup = facts.SetupOf(server.Key);
        if (setup?.Agent is not { ServesDataFolder: true } agent || !AgentLacks.IsProven(agent, server))
        {
            yield return new(
                LackCode.StartUnknown,
                "It is unknown whether the server starts unable to accept writes.",
                "Run a current agent that manages this server.",
                [server.Key]
            );
            yield break;
        }

        var startsSafely = server.Key.Engine switch
        {
            DatabaseEngine.MySql => agent.StartsReadOnly == true,
            DatabaseEngine.PostgreSql => agent.CanDemote,
            _ => true,
        };
        if (!startsSafely)
        {
            yield return new(
                LackCode.StartsWritable,
                "The server may accept writes when it restarts.",
                Remedies.StartReadOnly(server),
                [server.Key]
            );
        }

        if (FindPrivileged(facts, server, setup) is { } privileged)
        {
            yield return privileged;
        }

        // MariaDB has no super_read_only, so the events of a former primary would write beside its replication.
        if (server.Flavor == ServerFlavor.MariaDb && server.Risks.Any(risk => risk.Setting == "event_scheduler"))
        {
            yield return new(
                LackCode.PrivilegedAccounts,
                "The server runs scheduled events that the manager cannot disable.",
                "Grant EVENT and SET USER to the manager's account.",
                [server.Key]
            );
        }

        if (server.Risks.Any(risk => risk.Setting == "default_transaction_read_only"))
        {
            yield return new(
                LackCode.PrivilegedAccounts,
                "A role, a database or the command line overrides default_transaction_read_only.",
                "Run ALTER ROLE or ALTER DATABASE with RESET default_transaction_read_only, and remove it from the command line.",
                [server.Key]
            );
        }
    }

    private static ProtectionLack? FindPrivileged(ProtectionFacts facts, InstanceSnapshot server, ServerSetup setup)
    {
        if ((setup.Accounts ?? setup.Agent?.Accounts) is not { } accounts)
        {
            return new(
                LackCode.AccountsUnknown,
                "The manager cannot read the privileges of the server's accounts.",
                Remedies.ShowAccounts(server),
                [server.Key]
            );
        }

        // Accounts replicate, so every server can have the account of any agent.
        var agents = facts.Setups!.Select(other => other.Agent?.Account).Where(name => !string.IsNullOrEmpty(name));
        var names = accounts.Privileged.Except(agents).Except(facts.AdministratorAccounts).ToList();
        if (names.Count == 0)
        {
            return null;
        }

        var listed = string.Join(", ", names.Take(MostNames).Select(name => $"'{VisibleText.Of(name!)}'"));
        return new(
            LackCode.PrivilegedAccounts,
            $"These accounts can override read-only mode: {listed}.",
            $"{Remedies.Revoke(server)} List those that no application uses in AdministratorAccounts.",
            [server.Key]
        );
    }
}
