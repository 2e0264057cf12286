namespace Ham4Db.Functions.Publishing;

/// <summary>How much of a router's state a manager may change.</summary>
internal enum UpdateScope
{
    Nothing,
    Writer,
    Everything,
}
