using Grpc.Core;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Hosting;

/// <summary>The gRPC client of the Functions host fails a canceled call with a status.</summary>
public sealed class DurableWaitTests
{
    private static Task<int> Canceled => Task.FromException<int>(new RpcException(Status.DefaultCancelled));

    [Fact]
    public Task A_call_that_was_canceled_here_is_a_cancellation() =>
        Assert.ThrowsAsync<OperationCanceledException>(() =>
            DurableWait.CancelableAsync(Canceled, new(canceled: true))
        );

    [Fact]
    public Task A_call_that_the_host_has_canceled_is_a_failure() =>
        Assert.ThrowsAsync<RpcException>(() =>
            DurableWait.CancelableAsync(Canceled, TestContext.Current.CancellationToken)
        );
}
