using Ham4Db.Core.Protection;
using Ham4Db.Engines.MySql.Connections;

namespace Ham4Db.Engines.MySql.Access;

/// <summary>Finds the accounts that can write on a read-only server, or make it writable.</summary>
internal static class PrivilegedAccounts
{
    // Without SELECT on the mysql schema, this table shows only the manager's own account. MySQL lists its roles here too.
    private const string Users = """
        SELECT CURRENT_USER(), @@hostname;
        SELECT GRANTEE, MAX(PRIVILEGE_TYPE IN ('SUPER', 'READ_ONLY ADMIN', 'CONNECTION_ADMIN', 'SYSTEM_VARIABLES_ADMIN'))
        FROM information_schema.USER_PRIVILEGES GROUP BY GRANTEE
        """;

    // The bits are SUPER and READ_ONLY ADMIN. PUBLIC is a role too.
    private const string MariaDbRoles = """
        SELECT User FROM mysql.global_priv
        WHERE Host = '' AND CAST(JSON_VALUE(Priv, '$.access') AS UNSIGNED) & (1 << 15 | 1 << 33)
        """;

    private static readonly string[] BuiltInUsers = ["root", "mysql", "mysql.session", "debian-sys-maint"];
    private static readonly string[] LocalHosts = ["localhost", "127.0.0.1", "::1"];

    /// <summary>Reads them from a server; null if it does not show all accounts.</summary>
    public static async Task<AccountAudit?> ReadAsync(
        ServerConnection connection,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var sql = connection.Dialect.IsMariaDb ? $"{Users}; {MariaDbRoles}" : Users;
        var answer = await connection.QueryAsync(sql, timeout, cancellationToken);
        if (answer is not { Error: null, Scalar: { } current, Tables: [var session, { Count: > 1 } users, ..] })
        {
            return null;
        }

        var manager = current[..Math.Max(0, current.LastIndexOf('@'))];
        string[] localHosts = [.. LocalHosts, session.At(0, 1) ?? ""];
        var privileged = Enumerable
            .Range(0, users.Count)
            .Where(row => users.At(row, 1) == "1")
            .Select(row => Split(users.At(row, 0) ?? ""))
            .Where(account => account.User != manager && !IsBuiltIn(account, localHosts))
            .Select(account => account.User);
        var roles = answer
            .Tables.Skip(2)
            .SelectMany(table => Enumerable.Range(0, table.Count).Select(row => table.At(row, 0) ?? ""));
        return new([.. privileged.Concat(roles).Distinct().Order(StringComparer.Ordinal)]);
    }

    private static bool IsBuiltIn((string User, string Host) account, string[] localHosts) =>
        BuiltInUsers.Contains(account.User) && localHosts.Contains(account.Host, StringComparer.OrdinalIgnoreCase);

    // A grantee reads 'user'@'host', and the user's name is not escaped.
    private static (string User, string Host) Split(string grantee)
    {
        var at = grantee.LastIndexOf("'@'", StringComparison.Ordinal);
        return at < 1 ? (grantee, "") : (grantee[1..at], grantee[(at + 3)..].TrimEnd('\''));
    }
}
