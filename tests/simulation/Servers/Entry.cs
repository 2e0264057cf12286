namespace Ham4Db.Simulator.Servers;

/// <summary>A transaction in a binary log, or a record of the WAL.</summary>
/// <param name="Origin">The server_id that wrote it, or its timeline.</param>
/// <param name="Number">The number in its GTID, or its transaction ID.</param>
/// <param name="Row">The row that it inserts; 0 for a record such as a checkpoint.</param>
/// <param name="WrittenAt">By the clock of the server that wrote it.</param>
/// <param name="Term">The term of the last marker up to here, which is the first entry of its term.</param>
internal readonly record struct Entry(int Origin, long Number, long Row, DateTimeOffset WrittenAt, long Term = 0);

/// <summary>A server's data directory at one moment.</summary>
/// <param name="Restore">Puts it back on the same server, which must be down.</param>
internal sealed record Backup(TimeSpan TakenAt, Action Restore);
