using Ham4Db.Core.Model;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Clusters;

public sealed class DemotedInstanceTests
{
    [Theory]
    [InlineData("aaaa", "aaaa:1-9", false)]
    [InlineData("cccc", "aaaa:1-5,cccc:1", false)]
    [InlineData("cccc", "bbbb:1-2", false)]
    [InlineData("cccc", "cccc:1-3", true)]
    [InlineData("cccc", "", true)]
    public void Only_a_server_with_another_identity_and_another_history_is_unrelated(
        string uuid,
        string executed,
        bool expected
    )
    {
        var key = new InstanceKey(DatabaseEngine.MySql, "db1", 3306);
        var demoted = new DemotedInstance
        {
            Key = key,
            RecoveryUid = "r1",
            ServerId = "aaaa",
            PromotedAt = "aaaa:1-7,\nbbbb:1-2",
        };
        var snapshot = new InstanceSnapshot
        {
            Key = key,
            SeenAt = default,
            ServerId = uuid,
            GtidKind = GtidKind.Oracle,
            ExecutedGtidSet = executed,
        };

        Assert.Equal(expected, demoted.IsReplacedBy(snapshot));
    }
}
