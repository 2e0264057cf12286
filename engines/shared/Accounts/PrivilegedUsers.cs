namespace Ham4Db.Engines.Shared.Accounts;

/// <summary>Which accounts can override read-only mode. Managers ask that of members, and agents before a setup.</summary>
internal static class PrivilegedUsers
{
    /// <summary>
    /// Each grantee, and whether it is privileged. Without SELECT on the mysql schema, this table shows only the caller's
    /// own account. MySQL lists its roles here too.
    /// </summary>
    public const string OfMySql = """
        SELECT GRANTEE, MAX(PRIVILEGE_TYPE IN ('SUPER', 'READ_ONLY ADMIN', 'CONNECTION_ADMIN', 'SYSTEM_VARIABLES_ADMIN'))
        FROM information_schema.USER_PRIVILEGES GROUP BY GRANTEE
        """;

    /// <summary>The bits are SUPER and READ_ONLY ADMIN. PUBLIC is a role too.</summary>
    public const string MariaDbRoles = """
        SELECT User FROM mysql.global_priv
        WHERE Host = '' AND CAST(JSON_VALUE(Priv, '$.access') AS UNSIGNED) & (1 << 15 | 1 << 33)
        """;

    /// <summary>A member of a superuser role can SET ROLE to it. OID 10 is the superuser that initdb created.</summary>
    public const string OfPostgreSql = """
        SELECT rolname::text FROM pg_roles account
        WHERE rolcanlogin AND oid <> 10 AND rolname <> current_user
          AND EXISTS (SELECT FROM pg_roles super WHERE super.rolsuper AND pg_has_role(account.oid, super.oid, 'MEMBER'))
        ORDER BY 1
        """;

    private static readonly string[] BuiltInUsers = ["root", "mysql", "mysql.session", "debian-sys-maint"];
    private static readonly string[] LocalHosts = ["localhost", "127.0.0.1", "::1"];

    /// <summary>The users among MySQL's grantees, without the built-in administrators on the server's own host.</summary>
    public static IEnumerable<string> UsersAmong(IEnumerable<string> grantees, string serverHost) =>
        grantees.Select(Split).Where(account => !IsBuiltIn(account, serverHost)).Select(account => account.User);

    private static bool IsBuiltIn((string User, string Host) account, string serverHost) =>
        BuiltInUsers.Contains(account.User)
        && LocalHosts.Append(serverHost).Contains(account.Host, StringComparer.OrdinalIgnoreCase);

    // A grantee reads 'user'@'host', and the user's name is not escaped.
    private static (string User, string Host) Split(string grantee)
    {
        var at = grantee.LastIndexOf("'@'", StringComparison.Ordinal);
        return at < 1 ? (grantee, "") : (grantee[1..at], grantee[(at + 3)..].TrimEnd('\''));
    }
}
