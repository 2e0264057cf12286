using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>Waiting for replay.</content>
internal sealed partial class PostgreSqlSession
{
    private const string Progress = """
        SELECT coalesce(pg_last_wal_receive_lsn()::text, '0/0'), coalesce(pg_last_wal_replay_lsn()::text, '0/0'),
          coalesce((SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'startup'), ''), coalesce((SELECT status FROM pg_stat_wal_receiver), '')
        """;

    /// <inheritdoc/>
    public Task<bool> WaitForGtidSetAsync(string gtidSet, TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitForReplayAsync(WalSet.Parse(gtidSet).End, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> WaitForPositionAsync(
        BinlogCoordinates position,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => WaitForReplayAsync((ulong)position.Position, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> WaitForRelayLogAppliedAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitForReplayAsync(null, timeout, cancellationToken);

    /// <summary>
    /// Waits until replay has got somewhere, or to the end of all that is there. The last record that was received may be the first half of one: it is
    /// never replayed, so that the end is reached where the startup process waits for more and stands still. One that takes its log from an archive too
    /// asks there first when nobody sends, and pauses when it has found nothing anywhere.
    /// </summary>
    /// <param name="target">The byte position; null for everything that can be had.</param>
    /// <param name="timeout">Bound.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    private async Task<bool> WaitForReplayAsync(ulong? target, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var facts = await ReadFactsAsync(cancellationToken);
        if (!facts.IsInRecovery)
        {
            return true;
        }
        (ulong Received, ulong Replayed)? waitedAt = null;
        return await UntilAsync(
            async () =>
            {
                var row = (await AskAsync(Progress, cancellationToken))[0];
                var (received, replayed) = (WalSet.PositionOf(row[0]), WalSet.PositionOf(row[1]));
                var asksArchive = facts.HasArchive && row[3] != "streaming";
                var isWaiting =
                    row[2] == "RecoveryRetrieveRetryInterval"
                    || (!asksArchive && row[2] is "RecoveryWalStream" or "RecoveryWalAll");
                // One look is not enough: the startup process may not have woken up yet for WAL that just arrived.
                var isAtEnd = isWaiting && waitedAt == (received, replayed);
                waitedAt = isWaiting ? (received, replayed) : null;
                // After a restart, no received position is reported until the WAL on disk has been replayed.
                var isEndUnknown = asksArchive || received == 0;
                return target is null && isEndUnknown
                    ? isAtEnd
                    : replayed >= (target ?? received) || (isAtEnd && received >= (target ?? 0));
            },
            timeout,
            Pause,
            cancellationToken
        );
    }
}
