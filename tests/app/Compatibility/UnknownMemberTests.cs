using System.Text.Json.Nodes;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Compatibility;

/// <summary>During a rolling upgrade, this release rewrites rows that a later one has added members to.</summary>
public sealed class UnknownMemberTests
{
    [Fact]
    public void They_survive_a_change_at_every_depth_and_affect_no_comparison()
    {
        var key = new InstanceKey(DatabaseEngine.MySql, "db1", 3306);
        var downtime = new Downtime("dba", "disk", DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddHours(1));
        var state = new ClusterState
        {
            ActiveRecovery = new RecoveryRecord
            {
                Uid = "1",
                ClusterId = "c",
                Failed = key,
            },
            Demoted = [new DemotedInstance { Key = key, RecoveryUid = "1" }],
            Downtimes = new Dictionary<string, Downtime> { ["db1"] = downtime },
        };
        var later = JsonNode.Parse(FleetJson.Write(state))!;
        later["future"] = new JsonObject { ["a"] = 1 };
        later["activeRecovery"]!["future"] = 2;
        later["demoted"]![0]!["future"] = 3;
        later["downtimes"]!["db1"]!["future"] = 4;

        var read = FleetJson.Read<ClusterState>(later.ToJsonString());
        var changed = read with { Epoch = 7, ActiveRecovery = null, LastRecovery = read.ActiveRecovery };
        var written = JsonNode.Parse(FleetJson.Write(changed))!;

        Assert.Equal(7, (int)written["epoch"]!);
        Assert.Equal(1, (int)written["future"]!["a"]!);
        Assert.Equal(2, (int)written["lastRecovery"]!["future"]!);
        Assert.Equal(3, (int)written["demoted"]![0]!["future"]!);
        Assert.Equal(4, (int)written["downtimes"]!["db1"]!["future"]!);
        Assert.Equal(downtime, read.Downtimes["db1"]);
    }
}
