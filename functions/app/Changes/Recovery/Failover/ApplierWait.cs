using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Changes;

/// <summary>
/// How long a promotion waits for its candidate to apply what it has received: not long while another is ready. Otherwise for some minutes, or with
/// <see cref="Ham4DbOptions.DelayMasterPromotionIfSQLThreadNotUpToDate"/> for as long as the candidate gets on: a backlog of hours is waited for, one that stands still is not.
/// Clients whose locks may be what it stands at, such as a long report, are ended.
/// </summary>
public sealed class ApplierWait(Ham4DbOptions options, TimeProvider time)
{
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LimitWhereAnotherIsReady = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PatientLimit = TimeSpan.FromHours(24);

    /// <summary>Waits until everything that was received is applied.</summary>
    /// <param name="session">The instance.</param>
    /// <param name="conditions">What shortens the wait.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="InstanceOperationException">It is not, and is not going to be in time.</exception>
    public Task ForReceivedAsync(
        IUncheckedSession session,
        WaitConditions conditions,
        CancellationToken cancellationToken
    ) =>
        WaitAsync(
            session,
            $"{session.Key} has not applied everything that it received",
            conditions,
            limit => session.WaitForRelayLogAppliedAsync(limit, cancellationToken),
            cancellationToken
        );

    /// <summary>Waits until a set of transactions is executed, which the instance still receives.</summary>
    /// <exception cref="InstanceOperationException">It is not, and is not going to be in time.</exception>
    public Task ForGtidSetAsync(
        IUncheckedSession session,
        string gtidSet,
        InstanceKey source,
        WaitConditions conditions,
        CancellationToken cancellationToken
    ) =>
        WaitAsync(
            session,
            $"{session.Key} did not catch up with {source}",
            conditions,
            limit => session.WaitForGtidSetAsync(gtidSet, limit, cancellationToken),
            cancellationToken
        );

    /// <summary>Waits until the log of an instance's source is executed up to a position.</summary>
    /// <exception cref="InstanceOperationException">It is not, and is not going to be in time.</exception>
    public Task ForPositionAsync(
        IUncheckedSession session,
        BinlogCoordinates position,
        InstanceKey source,
        WaitConditions conditions,
        CancellationToken cancellationToken
    ) =>
        WaitAsync(
            session,
            $"{session.Key} did not catch up with {source}",
            conditions,
            limit => session.WaitForPositionAsync(position, limit, cancellationToken),
            cancellationToken
        );

    /// <summary>Waits for as long as writes may stand still. Clients whose locks may hold the applier up are ended after a moment.</summary>
    /// <returns>Whether it is reached.</returns>
    public static async Task<bool> ForSwitchoverAsync(
        IUncheckedSession session,
        Func<TimeSpan, Task<bool>> waitAsync,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        if (await waitAsync(limit < Slice ? limit : Slice))
        {
            return true;
        }
        if (limit <= Slice)
        {
            return false;
        }
        await session.KillClientConnectionsAsync(cancellationToken);
        return await waitAsync(limit - Slice);
    }

    private async Task WaitAsync(
        IUncheckedSession session,
        string problem,
        WaitConditions conditions,
        Func<TimeSpan, Task<bool>> waitAsync,
        CancellationToken cancellationToken
    )
    {
        var isPatient = options.DelayMasterPromotionIfSQLThreadNotUpToDate;
        var limit = isPatient ? PatientLimit : Limit;
        var standstill = isPatient ? TimeSpan.FromSeconds(options.ReasonableReplicationLagSeconds) : limit;
        if (await waitAsync(Slice))
        {
            return;
        }
        var (started, movedAt, before, areEnded) = (
            time.GetTimestamp(),
            time.GetTimestamp(),
            await PlaceAsync(session, cancellationToken),
            false
        );
        while (!await waitAsync(Slice))
        {
            conditions.ThrowIfPointless?.Invoke();
            var now = await PlaceAsync(session, cancellationToken);
            if (now != before)
            {
                // A report that has reconnected can block the applier again.
                (before, movedAt, areEnded) = (now, time.GetTimestamp(), false);
            }
            else if (!areEnded)
            {
                await session.KillClientConnectionsAsync(cancellationToken);
                areEnded = true;
            }

            if (time.GetElapsedTime(movedAt) >= standstill && standstill < limit)
            {
                throw new InstanceOperationException(
                    $"{problem}: it has been stalled at {now.Executed} for {standstill.TotalSeconds:F0} s; it was not promoted."
                );
            }
            var waited = time.GetElapsedTime(started);
            if (waited >= limit)
            {
                throw new InstanceOperationException($"{problem} within {limit}; it was not promoted.");
            }

            if (!isPatient && waited >= LimitWhereAnotherIsReady && await conditions.IsAnotherReadyAsync())
            {
                throw new InstanceOperationException(
                    $"{problem} within {LimitWhereAnotherIsReady}, and another is ready; it was not promoted."
                );
            }
        }
    }

    private static async Task<(BinlogCoordinates Executed, string Transactions)> PlaceAsync(
        IUncheckedSession session,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await session.ProbeAsync(cancellationToken);
        return (snapshot.Replication?.Executed ?? BinlogCoordinates.None, snapshot.ExecutedGtidSet);
    }
}

/// <summary>What shortens the wait for an applier.</summary>
/// <param name="IsAnotherReadyAsync">Asks whether another candidate could be promoted immediately.</param>
/// <param name="ThrowIfPointless">Runs once a second between statements, and throws to end the wait.</param>
public sealed record WaitConditions(Func<Task<bool>> IsAnotherReadyAsync, Action? ThrowIfPointless = null);
