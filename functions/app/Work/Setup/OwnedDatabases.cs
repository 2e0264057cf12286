using System.Text.RegularExpressions;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Work;

/// <summary>Creates a database with an account that owns it, for an application or for the managers' store.</summary>
internal sealed partial class OwnedDatabases(
    Enrollment enrollment,
    SetupAgents agents,
    ManagedMembers members,
    FleetStore store,
    Ham4DbOptions options
)
{
    public const string NameRule =
        "A database's name has up to 30 lowercase letters, digits and '_', begins with a letter, and is no system name.";

    [GeneratedRegex(
        @"^(?!ham4db_(manager|agent|replica)_|(ham4db_pooler|mysql|sys|information_schema|performance_schema|template[01])\z)[a-z][a-z0-9_]{0,29}\z",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000
    )]
    private static partial Regex NamePattern { get; }

    public static bool IsName(string database) => NamePattern.IsMatch(database);

    /// <summary>A repetition returns the same password, and leaves the account as it is.</summary>
    /// <exception cref="OperationException">It was not created.</exception>
    public async Task<(ManagedCluster Cluster, string Password)> EnsureAsync(
        string name,
        string database,
        CancellationToken cancellationToken
    )
    {
        if (!IsName(database))
        {
            throw OperationException.Invalid(NameRule);
        }

        var cluster = (await enrollment.ReadSharedAsync(cancellationToken)).FindCluster(name)
            ?? throw OperationException.NotFound(
                $"No cluster {AgentFailures.Clean(name)} was made by 'ham4db create' or 'ham4db protect'."
            );
        var primary = await members.FindPrimaryAsync(cluster, cancellationToken);
        var survey = await agents.ChangeAsync(primary, new() { Step = SetupStep.SetupSurvey }, cancellationToken);
        if (survey.Accounts.Contains(database) && !cluster.Databases.ContainsKey(database))
        {
            throw OperationException.Refused(
                $"The account {database} exists, and Ham4Db does not know its password. If nothing uses it, drop it and its database on the primary."
            );
        }

        return await AddAsync(name, primary, database, replacesPassword: false, cancellationToken);
    }

    /// <summary>Creates the role and the view with which PgBouncer looks up passwords, or repairs them.</summary>
    public async Task<(ManagedCluster Cluster, string Password)> EnsurePoolerAsync(
        ManagedCluster cluster,
        CancellationToken cancellationToken
    )
    {
        var primary = await members.FindPrimaryAsync(cluster, cancellationToken);
        return await AddAsync(cluster.Name, primary, PoolerAccount.Name, replacesPassword: true, cancellationToken);
    }

    /// <summary>Gives the store's account of lost managers a password that they do not know. Their database stays.</summary>
    public async Task ReclaimStoreAsync(ManagedCluster cluster, CancellationToken cancellationToken)
    {
        // A manager with a shared store may reach that very account by any address.
        if (StoreAddress.IsOne(options.Storage))
        {
            return;
        }

        var primary = await members.FindPrimaryAsync(cluster, cancellationToken);
        var survey = await agents.ChangeAsync(primary, new() { Step = SetupStep.SetupSurvey }, cancellationToken);
        if (survey.Accounts.Contains(SharedStoreDatabase.Name))
        {
            await AddAsync(cluster.Name, primary, SharedStoreDatabase.Name, replacesPassword: true, cancellationToken);
        }
    }

    private async Task<(ManagedCluster Cluster, string Password)> AddAsync(
        string name,
        JoinedHost primary,
        string database,
        bool replacesPassword,
        CancellationToken cancellationToken
    )
    {
        var secret = enrollment.Keys.Secrets;
        var stored = await store.Setups.ChangeAsync(
            name,
            now =>
                now!.Databases.ContainsKey(database)
                    ? now
                    : now with
                    {
                        Databases = new Dictionary<string, string>(now.Databases)
                        {
                            [database] = secret.Encrypt(SharedSecret.NewPassword()),
                        },
                    },
            cancellationToken
        );
        var password = secret.Decrypt(stored!.Databases[database]);
        var request = new SetupRequest
        {
            Step = SetupStep.SetupAddDatabase,
            Database = database,
            Owner = new() { User = database, Password = password },
            Confirmed = replacesPassword,
        };
        await agents.ChangeAsync(primary, request, cancellationToken);
        return (stored, password);
    }
}
