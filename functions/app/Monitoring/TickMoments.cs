namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// When in a tick each cluster is looked at. All at one instant would queue for the processor for longer than a server has to answer in;
/// each at its own would wake a thread for each ping, which costs more than the ping. So they share a few moments. Pure.
/// </summary>
internal readonly struct TickMoments(int clusters)
{
    private const int ClustersPerMoment = 64;

    private static readonly TimeSpan SpreadPerCluster = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestSpread = TimeSpan.FromMilliseconds(900);

    /// <summary>How many there are.</summary>
    public int Count => Math.Max(1, (clusters + ClustersPerMoment - 1) / ClustersPerMoment);

    private TimeSpan Spread =>
        clusters * SpreadPerCluster < LongestSpread ? clusters * SpreadPerCluster : LongestSpread;

    /// <summary>How long after the start of a tick. The hash is another than that of a cluster's poll: those probed in one second have moments all over it.</summary>
    public TimeSpan Of(string clusterId) =>
        Spread * ((((long)(uint)StableHash.Of($"{clusterId} moment") * Count) >> 32) / (double)Count);
}
