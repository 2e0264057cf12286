namespace Ham4Db.Functions.Api;

/// <summary>The paths of one concern below <c>/api</c>.</summary>
internal interface ILegacyRoutes
{
    /// <summary>Each path with its handler.</summary>
    IEnumerable<LegacyRoute> Routes { get; }
}
