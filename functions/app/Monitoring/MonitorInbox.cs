namespace Ham4Db.Functions.Monitoring;

/// <summary>Answers the requests that other processes leave for a cluster's monitor in the directory.</summary>
public sealed class MonitorInbox(ProbeRequests probes, SharedMeasurements measurements)
{
    private IReadOnlyList<DirectoryEntry>? _answered;

    /// <summary>Answers those that are new since the last tick.</summary>
    public async Task AnswerAsync(IReadOnlyList<DirectoryEntry> directory, CancellationToken cancellationToken)
    {
        // A new monitor probes everything anyway, and has no measurements yet.
        var earlier = Interlocked.Exchange(ref _answered, directory);
        if (earlier is null || ReferenceEquals(earlier, directory))
        {
            return;
        }

        foreach (var key in Requested(entry => entry.ProbeRequest))
        {
            probes.Want(key);
        }

        foreach (var key in Requested(entry => entry.MeasurementRequest))
        {
            await measurements.PublishAsync(key, cancellationToken);
        }

        IEnumerable<InstanceKey> Requested(Func<DirectoryEntry, Guid?> request) =>
            directory.ExceptBy(earlier.Select(request).Append(null), request).Select(entry => entry.Key);
    }
}
