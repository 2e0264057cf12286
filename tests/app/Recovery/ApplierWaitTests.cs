using Ham4Db.Core.Ports;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Tests.Fakes;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Functions.Tests.Recovery;

public sealed class ApplierWaitTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<TimeSpan> _asked = [];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_that_gets_on_is_waited_for_and_one_that_stands_still_is_not()
    {
        await WaitAsync(isPatient: true, [.. Enumerable.Range(2, 30).Select(i => $"a:1-{i}"), "a:1-99 done"]);
        Assert.Equal(31, _asked.Count);

        var stuck = await Assert.ThrowsAsync<InstanceOperationException>(() =>
            WaitAsync(isPatient: true, [.. Enumerable.Repeat("a:1-2", 20), "a:1-9 done"])
        );
        Assert.Contains("for 10 s; it was not promoted", stuck.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clients_are_ended_where_it_stands_still_and_only_there()
    {
        Assert.Equal(0, await WaitAsync(isPatient: false, ["a:1-2", "a:1-3", "a:1-4", "a:1-5 done"]));
        Assert.Equal(1, await WaitAsync(isPatient: false, ["a:1-2", "a:1-2", "a:1-2", "a:1-2", "a:1-9 done"]));
    }

    [Fact]
    public async Task A_day_is_the_longest_that_is_waited()
    {
        var endless = Enumerable.Range(0, 90_000).Select(i => $"a:1-{i + 2}").ToArray();
        var late = await Assert.ThrowsAsync<InstanceOperationException>(() => WaitAsync(isPatient: true, endless));
        Assert.Contains("within 1.00:00:00", late.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "within 00:05:00; it was not promoted")]
    [InlineData(true, "within 00:00:08, and another is ready; it was not promoted")]
    public async Task Without_the_key_minutes_must_do_and_seconds_while_another_is_ready(
        bool isAnotherReady,
        string words
    )
    {
        var late = await Assert.ThrowsAsync<InstanceOperationException>(() =>
            WaitAsync(isPatient: false, [.. Enumerable.Range(2, 400).Select(i => $"a:1-{i}")], isAnotherReady)
        );
        Assert.Contains(words, late.Message, StringComparison.Ordinal);
    }

    /// <summary>What the instance has executed after each time that it was waited for; it is done where the text says so.</summary>
    /// <returns>How often its clients were ended.</returns>
    private async Task<int> WaitAsync(bool isPatient, string[] executed, bool isAnotherReady = false)
    {
        var fleet = new ScriptedFleet();
        var key = fleet.AddCluster("db", replicas: 1)[1];
        var (server, next) = (fleet[key], 0);
        server.ExecutedGtidSet = "a:1";
        server.Applies = limit =>
        {
            _asked.Add(limit);
            _time.Advance(limit);
            server.ExecutedGtidSet = executed[next].Split(' ')[0];
            return executed[next++].EndsWith("done", StringComparison.Ordinal);
        };
        var options = new Ham4DbOptions
        {
            DelayMasterPromotionIfSQLThreadNotUpToDate = isPatient,
            ReasonableReplicationLagSeconds = 10,
        };
        await new ApplierWait(options, _time).ForReceivedAsync(
            new ScriptedSession(server, fleet),
            new WaitConditions(() => Task.FromResult(isAnotherReady)),
            Cancelled
        );
        return fleet.Operations.Count(o => o.Operation == nameof(IInstanceSession.KillClientConnectionsAsync));
    }
}
