using Ham4Db.Core.Model;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ham4Db.Functions.Tests.Recovery;

public sealed class ReturnedReplicasTests
{
    [Theory]
    [InlineData("replicates", true)]
    [InlineData("is invalidated", false)]
    [InlineData("is filtered", false)]
    [InlineData("is writable", false)]
    [InlineData("is stopped", false)]
    [InlineData("was seen before its demotion", false)]
    [InlineData("follows who lost the role with it", false)]
    public void Only_one_that_replicates_with_nothing_against_it_is_no_longer_fenced(string how, bool hasReturned)
    {
        var fleet = new ScriptedFleet();
        var keys = fleet.AddCluster("db");
        (fleet[keys[1]].IsReadOnly, fleet[keys[1]].IsApplying) = (how != "is writable", how != "is stopped");
        var demoted = new DemotedInstance
        {
            Key = keys[1],
            RecoveryUid = "1",
            At = DateTimeOffset.UtcNow.AddHours(how == "was seen before its demotion" ? 1 : -1),
            FilteredBy = how == "is filtered" ? keys[2] : null,
            ErrantGtidSet = how == "is invalidated" ? $"{fleet[keys[1]].ServerId}:1" : "",
        };
        var state = new ClusterState
        {
            Demoted =
                how == "follows who lost the role with it" ? [demoted, demoted with { Key = keys[0] }] : [demoted],
        };
        var topology = new TopologyReader(null!, null!, null!, new(), TimeProvider.System).Compose(
            "c",
            [.. keys.Select(key => new ClusterMember { Snapshot = fleet[key].Snapshot(fleet) })],
            state
        );
        var returned = new ReturnedReplicas(NullLogger<ReturnedReplicas>.Instance);

        returned.Note(topology, state);

        Assert.Equal(hasReturned, returned.Contains(demoted));
        Assert.False(returned.Contains(demoted with { RecoveryUid = "a later demotion" }));
    }
}
