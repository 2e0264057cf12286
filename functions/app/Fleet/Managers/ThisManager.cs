namespace Ham4Db.Functions.Fleet;

/// <summary>This process as one of the managers that share a store.</summary>
/// <param name="isOneOfSeveral">Whether others may share its store; false also where the host sees to it that timers run in one process.</param>
/// <param name="process">Its identity; null for that of the real process.</param>
public sealed class ThisManager(bool isOneOfSeveral, ThisProcess? process = null)
{
    /// <summary>Parts into which managers divide the fleet where nothing else is configured: one, two, three and six of them share these evenly.</summary>
    public const int Shards = 6;

    /// <summary>The name of this process in leases. No other process has it or had it before.</summary>
    public string Name { get; } = (process ?? ThisProcess.Real).Name;

    /// <summary>Whether others may share its store.</summary>
    public bool IsOneOfSeveral => isOneOfSeveral;

    /// <summary>Where others reach it; empty until it serves.</summary>
    public string Address { get; set; } = "";
}
