namespace Ham4Db.Faults.Tests.Workload;

/// <summary>How one client behaves.</summary>
/// <param name="Side">Where it is.</param>
/// <param name="Pause">The time between two transactions.</param>
internal sealed record ClientProfile(int Side, TimeSpan Pause)
{
    /// <summary>It tries the next server after every write, and so finds a second writer.</summary>
    public bool Roams { get; init; }

    /// <summary>Each transaction also writes about a megabyte.</summary>
    public bool IsLarge { get; init; }

    /// <summary>It opens transactions with an explicit <c>READ WRITE</c>.</summary>
    public bool AsksForReadWrite { get; init; }
}
