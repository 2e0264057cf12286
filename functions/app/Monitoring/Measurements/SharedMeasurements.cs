using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>
/// Gives every process the measurements of an instance. The monitor stores them on request only, so that charts that
/// no user opens cost no writes.
/// </summary>
public sealed class SharedMeasurements(
    ProbeMeasurements own,
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time,
    Random random
)
{
    // An unreachable instance is probed once a minute.
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(75);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);

    /// <summary>The last hour, oldest first. If the monitor does not answer, the points end early.</summary>
    public async Task<IReadOnlyList<MeasuredSpan>> ReadAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var local = own.History.Of(key);
        if (
            !options.SharesStorage()
            || store.DetachedSince is not null
            || (local is [.., var last] && now - last.At < LongestGap)
        )
        {
            return local;
        }

        var published = await store.Measurements.FindAsync(key, cancellationToken);
        if (published is null || (now - published.At).Duration() > MeasurementHistory.Span)
        {
            published = await RequestAsync(key, published, cancellationToken);
        }

        var oldest = now - (MeasurementHistory.Span * MeasurementHistory.Spans);
        return [.. local.UnionBy(published?.Points ?? [], p => p.At).Where(p => p.At > oldest).OrderBy(p => p.At)];
    }

    /// <summary>Stores what this process has measured.</summary>
    public Task PublishAsync(InstanceKey key, CancellationToken cancellationToken) =>
        store.Measurements.UpsertAsync(key, new(time.GetUtcNow(), own.History.Of(key)), cancellationToken);

    private async Task<PublishedMeasurements?> RequestAsync(
        InstanceKey key,
        PublishedMeasurements? earlier,
        CancellationToken cancellationToken
    )
    {
        await store.Directory.ChangeAsync(
            key,
            entry => entry with { MeasurementRequest = random.NewGuid() },
            cancellationToken
        );
        var asked = time.GetTimestamp();
        var latest = earlier;
        while (latest?.At == earlier?.At && time.GetElapsedTime(asked) < AnswerTimeout)
        {
            await Task.Delay(Poll, time, cancellationToken);
            latest = await store.Measurements.FindAsync(key, cancellationToken);
        }

        return latest;
    }
}
