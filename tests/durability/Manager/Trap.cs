namespace Ham4Db.Durability.Tests.Manager;

/// <summary>Where the work on one cluster ends when the manager is killed in several at once.</summary>
/// <param name="subjects">The cluster's id and the ports of its servers.</param>
/// <param name="boundary">The place, counted in the changes of this cluster.</param>
internal sealed class Trap(IReadOnlyList<string> subjects, Boundary boundary)
{
    private readonly Dictionary<string, int> _seen = [];

    /// <summary>The work has come there: nothing is changed in this cluster any more.</summary>
    public bool IsSprung { get; set; }

    public bool Covers(IReadOnlyList<string> others) => others.Any(subjects.Contains);

    /// <returns>Which change of its kind this is.</returns>
    public int Count(string label) => _seen[label] = _seen.GetValueOrDefault(label) + 1;

    public void Pass(Boundary here) => IsSprung |= here == boundary;
}
