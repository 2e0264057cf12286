namespace Ham4Db.Functions.Records;

/// <summary>A database host or a manager that has a certificate of the managers' CA. One host can be both, with two records.</summary>
public sealed record JoinedHost : StoredRecord
{
    /// <summary>The name or address by which every other host reaches it, in lower case.</summary>
    public required string Name { get; init; }

    /// <summary>A manager's URL; empty for a database host.</summary>
    public string ManagerUrl { get; init; } = "";

    /// <summary><c>mariadb</c>, <c>mysql</c>, <c>postgresql</c> or <c>opengauss</c>; empty for a manager.</summary>
    public string Product { get; init; } = "";

    /// <summary>The port of its server.</summary>
    public int Port { get; init; }

    /// <summary>The only key with which its agent is accepted, as Base64 of the SubjectPublicKeyInfo.</summary>
    public string PublicKey { get; init; } = "";

    /// <summary>The hash of the token with which its agent calls managers.</summary>
    public string TokenHash { get; init; } = "";

    /// <summary>When it joined (UTC).</summary>
    public DateTimeOffset JoinedAt { get; init; }

    /// <summary>When the latest certificate of a database host expires (UTC).</summary>
    public DateTimeOffset? CertificateExpiresAt { get; init; }

    /// <summary>When it was removed (UTC). Only a token that was made later lets it join again.</summary>
    public DateTimeOffset? RemovedAt { get; init; }

    /// <summary>When this manager last revoked all join tokens (UTC); null if it never has.</summary>
    public DateTimeOffset? TokensRevokedAt { get; init; }

    /// <summary>The hash of the CA certificates that it accepts; empty if it has not said.</summary>
    public string Trusts { get; init; } = "";

    /// <summary>The hash of the CA certificates above its own; empty if it has not said.</summary>
    public string IssuedBy { get; init; } = "";

    /// <summary>Whether it is a manager.</summary>
    public bool IsManager => ManagerUrl.Length > 0;

    /// <summary>The address of its server.</summary>
    public InstanceKey Key => new(EngineOf(Product) ?? DatabaseEngine.MySql, Name, Port);

    /// <summary>The engine of a product; null for an unknown one.</summary>
    public static DatabaseEngine? EngineOf(string? product) =>
        product switch
        {
            "mariadb" or "mysql" => DatabaseEngine.MySql,
            "postgresql" => DatabaseEngine.PostgreSql,
            "opengauss" => DatabaseEngine.OpenGauss,
            _ => null,
        };
}
