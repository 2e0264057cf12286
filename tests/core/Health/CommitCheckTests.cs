using Ham4Db.Core.Health;
using Ham4Db.Core.Model;

namespace Ham4Db.Core.Tests.Health;

public sealed class CommitCheckTests
{
    [Theory]
    [InlineData(DatabaseEngine.PostgreSql, true)]
    [InlineData(DatabaseEngine.OpenGauss, false)]
    public void Blocked_commits_suggest_a_command_only_where_it_works(DatabaseEngine engine, bool isSuggested)
    {
        var primary = new InstanceSnapshot
        {
            Key = new(engine, "db1", 5432),
            SeenAt = default,
            SemiSync = new()
            {
                IsAvailable = true,
                SourceEnabled = true,
                SourceActive = true,
                WaitForReplicaCount = 1,
            },
        };

        var problem = CommitCheck.FindProblem(primary, new() { Acknowledgers = 1 }, "shop");

        Assert.Contains("0 acknowledge", problem, StringComparison.Ordinal);
        Assert.Equal(isSuggested, problem!.Contains("ham4db desired", StringComparison.Ordinal));
    }
}
