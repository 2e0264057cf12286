using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Core.Health;

/// <summary>Estimates from recent measurements when one file system will be full.</summary>
public sealed class DiskTrend
{
    private const double LeastFreeShare = 0.02;
    private const long Mebibyte = 1 << 20;

    // A short burst says little about the next hours, so a trend is extended only to this multiple of its length.
    private const int Reach = 12;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(30);

    // Most bulk loads end before they have filled a disk that is still half empty.
    private static readonly TimeSpan HorizonWhileHalfEmpty = TimeSpan.FromMinutes(30);

    private readonly List<(TimeSpan At, long FreeBytes)> _samples = [];

    /// <summary>Adds a measurement with its monotonic time.</summary>
    /// <returns>The finding; null if the space is sufficient.</returns>
    public CheckLine? Add(InstanceKey server, DiskUsage disk, TimeSpan at)
    {
        _samples.RemoveAll(sample => at - sample.At > Window);
        _samples.Add((at, disk.FreeBytes));
        var left = Enumerable.Range(0, Math.Max(0, _samples.Count - 2)).Min(EstimateFrom);
        if (left > HorizonWhileHalfEmpty && disk.FreeBytes > disk.TotalBytes / 2)
        {
            return null;
        }

        var space = $"{disk.Path} on {server} has {disk.FreeBytes / Mebibyte} MiB free.";
        if (left is null && disk.FreeBytes >= disk.TotalBytes * LeastFreeShare)
        {
            return null;
        }

        var forecast = left is { } span
            ? $"At the current rate the disk is full in {Math.Ceiling(span.TotalMinutes)} min."
            : "The disk is almost full.";
        return new(CheckTopic.Disk, CheckStatus.Fail, $"{space} {forecast}", "", server);
    }

    // The slower half counts, so that one large file is no trend.
    private TimeSpan? EstimateFrom(int first)
    {
        var last = _samples.Count - 1;
        var middle = (first + last) / 2;
        var bytesPerSecond = Math.Min(Rate(first, middle), Rate(middle, last));
        var seconds = _samples[last].FreeBytes / bytesPerSecond;
        var horizon = Reach * (_samples[last].At - _samples[first].At);
        return bytesPerSecond > 0 && seconds <= horizon.TotalSeconds ? TimeSpan.FromSeconds(seconds) : null;
    }

    private double Rate(int from, int to) =>
        (_samples[from].FreeBytes - _samples[to].FreeBytes) / (_samples[to].At - _samples[from].At).TotalSeconds;
}
