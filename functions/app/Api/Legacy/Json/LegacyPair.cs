namespace Ham4Db.Functions.Api;

/// <summary>KVPair.</summary>
internal sealed record LegacyPair(string Key, string Value);
