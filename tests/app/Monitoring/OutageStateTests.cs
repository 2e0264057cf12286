using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Tests.Fakes;

namespace Ham4Db.Functions.Tests.Monitoring;

public sealed class OutageStateTests
{
    private readonly OutageState _outage = new(At(0));

    [Theory, InlineData(0.5, true), InlineData(2, false)]
    public void A_refusal_means_a_dead_process_only_if_the_replicas_notice_it_too(double connectedUntil, bool isDown)
    {
        _outage.Note(new ProbeFailure(ProbeFailureKind.Refused, "refused"), At(0));
        _outage.NoteReplicasConnected(At(connectedUntil));

        Assert.Equal(isDown, _outage.IsProcessDown);
    }

    [Theory, InlineData(1, true), InlineData(7, false)]
    public void A_refusal_after_a_long_silence_is_no_proof_of_a_dead_process(int silentFor, bool isDown)
    {
        _outage.Note(new ProbeFailure(ProbeFailureKind.Timeout, "silent"), At(0));
        _outage.Note(new ProbeFailure(ProbeFailureKind.Refused, "refused"), At(silentFor));

        Assert.Equal(isDown, _outage.IsProcessDown);
    }

    [Fact]
    public void A_slow_shutdown_does_not_make_the_settings_unknown()
    {
        _outage.Note(new ProbeFailure(ProbeFailureKind.Refused, "shutting down") { IsRestarting = true }, At(0));
        _outage.NoteHeard(At(8));

        Assert.False(_outage.RanUnseen);
    }

    [Theory, InlineData(false, 0), InlineData(true, 25)]
    public void A_source_that_served_its_replicas_during_the_outage_gets_its_whole_tolerance(
        bool wasHeard,
        int quietSince
    )
    {
        var fleet = new ScriptedFleet();
        var replica = new ClusterMember { Snapshot = fleet[fleet.AddCluster("db")[1]].Snapshot(fleet) };
        _outage.NoteReceived([replica], At(1));
        if (wasHeard)
        {
            _outage.NoteHeard(At(10));
        }

        _outage.NoteReceived([replica.AsDisconnected()], At(25));

        Assert.Equal(At(quietSince), _outage.QuietSince);
        Assert.Equal(wasHeard, _outage.RanUnseen);
    }

    [Fact]
    public void The_tolerance_starts_again_when_another_silent_primary_returns()
    {
        _outage.NoteSilentPrimaries(4, At(1));
        _outage.NoteSilentPrimaries(4, At(19));
        Assert.Equal(At(0), _outage.QuietSince);

        _outage.NoteSilentPrimaries(1, At(20));
        Assert.Equal(At(20), _outage.QuietSince);
    }

    [Theory, InlineData(2, 1), InlineData(19, 3)]
    public void The_last_primary_of_a_long_shared_outage_keeps_the_longer_tolerance(int sharedUntil, int factor)
    {
        _outage.NoteSilentPrimaries(4, At(1));
        _outage.NoteSilentPrimaries(4, At(sharedUntil));
        _outage.NoteSilentPrimaries(1, At(20));

        var policy = new GatePolicy { Tolerance = TimeSpan.FromSeconds(10) };
        var tolerance = policy.ToleranceFor(new PrimaryOutage { WasShared = _outage.WasShared });

        Assert.Equal(policy.Tolerance * factor, tolerance);
    }

    private static DateTimeOffset At(double seconds) => DateTimeOffset.UnixEpoch.AddSeconds(seconds);
}
