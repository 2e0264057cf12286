using Ham4Db.Engines.MySql.Connections;

namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>The accounts that read_only does not stop.</summary>
/// <param name="users">Their user names, as far as they are known.</param>
/// <param name="isComplete">No other account has such a privilege itself.</param>
internal sealed class ReadOnlyExemptions(IReadOnlyCollection<string> users, bool isComplete)
{
    // Without SELECT on the mysql schema, this table shows only the manager's own account.
    private const string Privileges = """
        SELECT GRANTEE, MAX(PRIVILEGE_TYPE IN ('SUPER', 'READ_ONLY ADMIN', 'CONNECTION_ADMIN'))
        FROM information_schema.USER_PRIVILEGES GROUP BY GRANTEE
        """;

    /// <summary>Nobody is exempt, as under super_read_only.</summary>
    public static ReadOnlyExemptions None { get; } = new([], isComplete: true);

    /// <summary>Whether the privileges were read from the server.</summary>
    public bool IsComplete => isComplete;

    /// <summary>Reads them from a server.</summary>
    public static async Task<ReadOnlyExemptions> ReadAsync(
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var answer = await connection.QueryAsync(Privileges, timeout, cancellationToken);
        if (answer.Tables is not [{ Count: > 1 } table])
        {
            return new(["root"], isComplete: false);
        }

        var grantees = Enumerable
            .Range(0, table.Count)
            .Where(row => table.At(row, 1) == "1")
            .Select(row => table.At(row, 0) ?? "");
        return new([.. grantees.Select(grantee => grantee.Split("'@'")[0].TrimStart('\''))], isComplete: true);
    }

    /// <summary>Whether a user can write on a read-only server; null if that is unknown.</summary>
    public bool? Includes(string user)
    {
        if (users.Contains(user))
        {
            return true;
        }

        return isComplete ? false : null;
    }
}
