namespace Ham4Db.Storage;

/// <summary>What tells a database server from others, whatever address leads to it.</summary>
/// <param name="HeldLock">MySQL, MariaDB: a named lock that is held there now.</param>
/// <param name="SystemIdentifier">PostgreSQL: its system identifier.</param>
public sealed record ServerMark(string HeldLock, string SystemIdentifier);
