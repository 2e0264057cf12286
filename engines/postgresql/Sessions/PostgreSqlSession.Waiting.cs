using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>Waiting for replay.</content>
internal sealed partial class PostgreSqlSession
{
    /// <inheritdoc/>
    public Task<bool> WaitForGtidSetAsync(string gtidSet, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var end = WalSet.Parse(gtidSet).End;
        return WaitForReplayAsync(progress => progress.HasReached(end), timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<bool> WaitForPositionAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => WaitForReplayAsync(progress => progress.HasReached((ulong)position.Position), timeout, cancellationToken);

    /// <inheritdoc/>
    /// <remarks>The archive is not waited for. A promotion replays the rest of it.</remarks>
    public Task<bool> WaitForRelayLogAppliedAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitForReplayAsync(
            progress => progress.Received == 0 ? progress.IsAtEnd : progress.HasReached(progress.Received),
            timeout,
            cancellationToken
        );

    private async Task<ReplayProgress> ReadProgressAsync(CancellationToken cancellationToken) =>
        ReplayProgress.Of((await AskAsync(ReplayProgress.Statement, cancellationToken))[0]);

    private async Task<bool> WaitForReplayAsync(
        Func<ReplayProgress, bool> isReached,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var facts = await ReadFactsAsync(cancellationToken);
        if (!facts.IsInRecovery)
        {
            return true;
        }

        ReplayProgress? last = null;
        return await UntilAsync(LookAsync, timeout, Pause, cancellationToken);

        async Task<bool> LookAsync()
        {
            var progress = await ReadProgressAsync(cancellationToken);
            last = progress.After(last);
            return isReached(last);
        }
    }
}
