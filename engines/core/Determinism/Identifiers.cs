namespace Ham4Db.Core.Determinism;

/// <summary>Unique names from the injected <see cref="Random"/>. They are not secrets.</summary>
public static class Identifiers
{
    /// <summary>32 hexadecimal digits.</summary>
    public static string NewId(this Random random) => random.GetHexString(32, lowercase: true);

    /// <summary>The same, as a <see cref="Guid"/>.</summary>
    public static Guid NewGuid(this Random random) => Guid.ParseExact(random.NewId(), "N");
}
