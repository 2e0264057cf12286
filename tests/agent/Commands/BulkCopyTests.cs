using System.IO.Pipelines;
using Ham4Db.Agent.Commands;

namespace Ham4Db.Agent.Tests.Commands;

public sealed class BulkCopyTests
{
    [Fact]
    public async Task A_destination_that_stops_reading_ends_the_copy()
    {
        using var source = new MemoryStream(new byte[2 * BulkCopy.BlockBytes]);
        await using var unread = new Pipe().Writer.AsStream();

        var copy = BulkCopy.RunAsync(
            source,
            unread,
            TimeSpan.FromMilliseconds(50),
            TimeProvider.System,
            CancellationToken.None
        );

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            copy.WaitAsync(TimeSpan.FromMinutes(1), CancellationToken.None)
        );
    }
}
