using Ham4Db.Core.Model;

namespace Ham4Db.Durability.Tests.Manager;

/// <content>Working with positions.</content>
internal sealed partial class RecordingSession
{
    public Task<bool> ApplyUntilAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        breakpoints.AroundAsync(Key, "server apply until", () =>
            session.Binlog.ApplyUntilAsync(position, timeout, cancellationToken)
        );
}
