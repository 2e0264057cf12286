using System.Runtime;
using Ham4Db.Functions.Hosting;

namespace Ham4Db.Functions.Tests.Hosting;

public sealed class RecoveryWarmupTests
{
    // In the service a failure of it is only a warning.
    [Fact]
    public void It_runs_to_its_end_and_compiles_code()
    {
        var before = JitInfo.GetCompiledMethodCount(currentThread: true);
        RecoveryWarmup.Run(TestContext.Current.CancellationToken);
        Assert.True(JitInfo.GetCompiledMethodCount(currentThread: true) - before > 1000);
    }
}
