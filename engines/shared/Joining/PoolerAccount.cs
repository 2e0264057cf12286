namespace Ham4Db.Engines.Shared.Joining;

/// <summary>What <c>ham4db router add --pgbouncer</c> creates on a PostgreSQL cluster.</summary>
internal static class PoolerAccount
{
    /// <summary>The role with which PgBouncer looks up passwords, its database, and the managers' user on the console.</summary>
    public const string Name = "ham4db_pooler";

    /// <summary>The view of the roles that may log in through PgBouncer, with their password verifiers.</summary>
    public const string Logins = "public.logins";
}
