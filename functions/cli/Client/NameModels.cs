namespace Ham4Db.Cli.Client;

/// <summary>A name that a host is known by.</summary>
internal sealed record CachedNameModel(string Object);

/// <summary>A key and its value.</summary>
internal sealed record PairModel(string Key, string Value);
