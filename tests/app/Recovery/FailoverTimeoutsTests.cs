using Ham4Db.Functions.Configuration;
using static Ham4Db.Functions.Changes.FailoverTimeouts;

namespace Ham4Db.Functions.Tests.Recovery;

public sealed class FailoverTimeoutsTests
{
    [Fact]
    public void The_stated_inequalities_hold()
    {
        Assert.True(LockConfirmationAge + PromotionSessionIdle < LockSessionIdle);
        Assert.True(LockKeepAlive < LockConfirmationAge);
        Assert.True(LockWait > LockSessionIdle);
        Assert.True(ManagerOpinions.TotalMilliseconds < new Ham4DbOptions().HangToleranceMilliseconds);
    }
}
