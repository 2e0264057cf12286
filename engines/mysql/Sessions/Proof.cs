namespace Ham4Db.Engines.MySql.Sessions;

/// <summary>What is known about a claim. A check that was cut short or refused yields <see cref="Unknown"/>.</summary>
internal enum Proof
{
    /// <summary>It could not be checked.</summary>
    Unknown,

    /// <summary>It holds.</summary>
    Proven,

    /// <summary>It does not hold.</summary>
    Disproven,
}
