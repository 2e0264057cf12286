using Ham4Db.Core.Protection;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.Shared.Accounts;

namespace Ham4Db.Engines.MySql.Access;

/// <summary>Finds the accounts that can write on a read-only server, or make it writable.</summary>
internal static class PrivilegedAccounts
{
    private const string Users = $"SELECT CURRENT_USER(), @@hostname;\n{PrivilegedUsers.OfMySql}";

    /// <summary>Reads them from a server; null if it does not show all accounts.</summary>
    public static async Task<AccountAudit?> ReadAsync(
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var sql = connection.Dialect.IsMariaDb ? $"{Users}; {PrivilegedUsers.MariaDbRoles}" : Users;
        var answer = await connection.QueryAsync(sql, timeout, cancellationToken);
        if (answer is not { Error: null, Scalar: { } current, Tables: [var session, { Count: > 1 } users, ..] })
        {
            return null;
        }

        var manager = current[..Math.Max(0, current.LastIndexOf('@'))];
        var grantees = Enumerable
            .Range(0, users.Count)
            .Where(row => users.At(row, 1) == "1")
            .Select(row => users.At(row, 0) ?? "");
        var privileged = PrivilegedUsers.UsersAmong(grantees, session.At(0, 1) ?? "").Where(user => user != manager);
        var roles = answer
            .Tables.Skip(2)
            .SelectMany(table => Enumerable.Range(0, table.Count).Select(row => table.At(row, 0) ?? ""));
        return new([.. privileged.Concat(roles).Distinct().Order(StringComparer.Ordinal)]);
    }
}
