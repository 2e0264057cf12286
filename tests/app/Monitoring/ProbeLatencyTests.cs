using Ham4Db.Functions.Monitoring;

namespace Ham4Db.Functions.Tests.Monitoring;

public sealed class ProbeLatencyTests
{
    [Theory]
    [InlineData(new[] { 5, 5 }, 0)]
    [InlineData(new[] { 5, 2000 }, 0)]
    [InlineData(new[] { 700, 900 }, 3)]
    [InlineData(new[] { 4000, 4000 }, 10)]
    [InlineData(new[] { 700, 900, 5 }, 0)]
    public void Only_consecutive_slow_probes_extend_the_timeout_and_only_up_to_the_limit(
        int[] milliseconds,
        int expectedSeconds
    )
    {
        var latency = new ProbeLatency(TimeSpan.Zero);

        foreach (var duration in milliseconds)
        {
            latency.Note(TimeSpan.FromMilliseconds(duration), limit: TimeSpan.FromSeconds(10));
        }

        Assert.Equal(TimeSpan.FromSeconds(expectedSeconds), latency.Patience);
    }
}
