using Ham4Db.Core.Model;
using Ham4Db.Functions.Publishing;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Functions.Tests.ServiceDiscovery;

public sealed class ConnectFailuresTests
{
    // One letter for each second: f for a failed connection, a for an answer, and b for both.
    [Theory]
    [InlineData(".ffffff", true)]
    [InlineData(".f..f..f.", true)]
    [InlineData(".fff....", false)]
    [InlineData(".ffffffa", false)]
    [InlineData(".ffffff......", false)]
    [InlineData(".bbbbbbb", false)]
    [InlineData(".f.......f", false)]
    public void Only_lasting_failures_without_an_answer_count(string seconds, bool isCutOff)
    {
        var time = new FakeTimeProvider();
        var failures = new ConnectFailures(time);
        var primary = new InstanceKey(DatabaseEngine.MySql, "db1", 3306);
        var counts = new ConnectCounts(Failed: 7, Answered: 100);
        var verdict = false;

        foreach (var second in seconds)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            counts = new(
                counts.Failed + (second is 'f' or 'b' ? 1 : 0),
                counts.Answered + (second is 'a' or 'b' ? 1 : 0)
            );
            verdict = failures.Note("router", primary, counts);
        }

        Assert.Equal(isCutOff, verdict);
    }
}
