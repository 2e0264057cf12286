namespace Ham4Db.Core.Model;

/// <summary>The physical slot of a backup tool on a PostgreSQL primary, or its copy on a standby.</summary>
/// <param name="Name">The name that the tool uses.</param>
/// <param name="From">The position from which it retains WAL.</param>
public sealed record ToolSlot(string Name, ulong From);
