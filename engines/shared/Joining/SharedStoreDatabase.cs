namespace Ham4Db.Engines.Shared.Joining;

/// <summary>The database that <c>ham4db storage share</c> creates for the managers.</summary>
internal static class SharedStoreDatabase
{
    /// <summary>Its name, which is also that of its owner.</summary>
    public const string Name = "ham4db_store";
}
