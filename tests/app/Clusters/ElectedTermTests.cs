using Ham4Db.Core.Model;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Clusters;

/// <summary>The store has db1 as the primary of term 4, and a merge has left both servers demoted.</summary>
public sealed class ElectedTermTests
{
    private static readonly InstanceKey Db1 = new(DatabaseEngine.PostgreSql, "db1", 5432);
    private static readonly InstanceKey Db2 = new(DatabaseEngine.PostgreSql, "db2", 5432);

    private static readonly ClusterState Merged = new()
    {
        Term = new(Db1, DateTimeOffset.UnixEpoch) { Election = new("", Number: 4) },
        Demoted = [new() { Key = Db1, RecoveryUid = "first" }, new() { Key = Db2, RecoveryUid = "second" }],
    };

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void The_primary_of_the_latest_term_is_not_demoted(long term)
    {
        var state = ElectionTransitions.Follow(Merged, new(Db1, term, MayLoseCommits: false), DateTimeOffset.UnixEpoch);

        Assert.Equal(Db2, Assert.Single(state.Demoted).Key);
    }

    [Fact]
    public void An_earlier_term_ends_no_demotion()
    {
        var state = ElectionTransitions.Follow(Merged, new(Db2, 3, MayLoseCommits: false), DateTimeOffset.UnixEpoch);

        Assert.Same(Merged, state);
    }
}
