using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests.Network;

/// <summary>A network fault between two sets of addresses.</summary>
/// <param name="Inside">The hosts that are cut off.</param>
/// <param name="Outside">The hosts that they cannot reach.</param>
/// <param name="Mode">What happens to the packets.</param>
internal sealed record Cut(IReadOnlyList<string> Inside, IReadOnlyList<string> Outside, CutMode Mode = CutMode.Drop)
{
    /// <summary>TCP needs both directions, so a one-way cut separates two hosts as well.</summary>
    public bool Separates(string one, string other) =>
        (Inside.Contains(one) && Outside.Contains(other)) || (Inside.Contains(other) && Outside.Contains(one));
}
