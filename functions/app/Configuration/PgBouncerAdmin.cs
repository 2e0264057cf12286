namespace Ham4Db.Functions.Configuration;

/// <summary>The admin console of a PgBouncer, and one cluster's databases there.</summary>
public sealed record PgBouncerAdmin : RouterAdmin
{
    /// <summary>One of its <c>admin_users</c>.</summary>
    public string User { get; init; } = "";

    /// <summary>That user's password.</summary>
    public string Password { get; init; } = "";

    /// <summary>The entries of <c>[databases]</c> that follow the primary.</summary>
    public IReadOnlyList<string> Databases { get; init; } = [];

    /// <summary>The file on PgBouncer's host that it loads for a primary, with <c>{host}</c> and <c>{port}</c>.</summary>
    public string ConfigFile { get; init; } = "";

    /// <summary>The alternative to <see cref="ConfigFile"/>: a file on the manager's host that the manager rewrites.</summary>
    public string DatabasesFile { get; init; } = "";

    /// <inheritdoc/>
    public override string ToString() => $"{Address} ({string.Join(", ", Databases)})";
}
