using System.Text.RegularExpressions;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Creates a database with an account that owns it, for an application or for the managers' store.</summary>
internal sealed partial class OwnedDatabases(
    Enrollment enrollment,
    SetupAgents agents,
    ManagedMembers members,
    FleetStore store
)
{
    public const string NameRule =
        "A database's name has up to 30 lowercase letters, digits and '_', begins with a letter, and is no system name.";

    [GeneratedRegex(
        @"^(?!ham4db_(manager|agent|replica)_|(mysql|sys|information_schema|performance_schema|template[01])\z)[a-z][a-z0-9_]{0,29}\z",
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
            throw OperationException.Refused($"The account {database} exists, and Ham4Db does not know its password.");
        }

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
        };
        await agents.ChangeAsync(primary, request, cancellationToken);
        return (stored, password);
    }
}
