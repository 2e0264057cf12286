namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>Numbers that a seed alone decides, on every machine and version of the runtime (SplitMix64).</summary>
internal sealed class Draws(long seed)
{
    private ulong _state = (ulong)seed;

    /// <summary>One of 0 to <paramref name="end"/> - 1.</summary>
    public int Below(int end) => (int)(Next() % (ulong)end);

    public int Between(int first, int last) => first + Below(last - first + 1);

    public bool Chance(int percent) => Below(100) < percent;

    /// <summary>One of the items, each as often as its weight says.</summary>
    public T Of<T>(params ReadOnlySpan<(int Weight, T Item)> items)
    {
        var sum = 0;
        foreach (var (weight, _) in items)
        {
            sum += weight;
        }
        var left = Below(sum);
        foreach (var (weight, item) in items)
        {
            if (left < weight)
            {
                return item;
            }
            left -= weight;
        }

        throw new ArgumentException("There is nothing to choose from.", nameof(items));
    }

    private ulong Next()
    {
        unchecked
        {
            var z = _state += 0x9E3779B97F4A7C15;
            z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
            z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
            return z ^ (z >> 31);
        }
    }
}
