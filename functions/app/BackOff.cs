namespace Ham4Db.Functions;

/// <summary>Exponential back-off. Pure.</summary>
internal static class BackOff
{
    /// <summary>The pause after so many failures in a row: <paramref name="first"/> after one, then twice as long each time, up to <paramref name="longest"/>.</summary>
    public static TimeSpan After(int failures, TimeSpan first, TimeSpan longest) =>
        TimeSpan.FromTicks((long)Math.Min(longest.Ticks, first.Ticks * Math.Pow(2, failures - 1)));
}
