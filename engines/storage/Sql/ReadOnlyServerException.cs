namespace Ham4Db.Storage;

/// <summary>A server that took writes does so no more.</summary>
internal sealed class ReadOnlyServerException() : Exception("it no longer accepts writes (it is read-only)");
