using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Says whether what is begun now can be kept. What the runtime cannot write it holds back until it can, which may be hours later, when nobody wants it any more: so on a full or
/// read-only disk nothing is begun.
/// </summary>
public sealed class DataDiskCheck(Ham4DbOptions options, FleetStore store, TimeProvider time)
{
    // More than a change writes, files of databases growing by whole pages.
    private const int Room = 256 << 10;
    private const string Consequence =
        "Meanwhile, changes are refused and no recovery of an unprotected cluster begins.";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly byte[] Filling = new byte[Room];

    private readonly Lock _lock = new();
    private (string? Reason, long At)? _last;

    /// <summary>Whether the latest test found the disk full or read-only.</summary>
    public bool WasFull => Test(maxAge: TimeSpan.MaxValue) is not null;

    private string? WhyInMemory =>
        store.IsInMemory ? $"The store in {options.DataFolder} is locked or cannot be written. {Consequence}" : null;

    /// <summary>Why nothing can be kept, as a sentence; null if it can, or if nothing is kept in a directory.</summary>
    public string? WhyNot() => Test(maxAge: TimeSpan.Zero) ?? WhyInMemory;

    /// <summary>The same, from a test within the last second.</summary>
    public string? WhyNotLately() => Test(maxAge: Second) ?? WhyInMemory;

    /// <summary>Whether the disk takes a write now.</summary>
    public bool HasRoom() => Test(maxAge: TimeSpan.Zero) is null;

    private string? Test(TimeSpan maxAge)
    {
        lock (_lock)
        {
            if (_last is { } last && time.GetElapsedTime(last.At) < maxAge)
            {
                return last.Reason;
            }
            var reason = Directory.Exists(options.DataFolder)
                ? Try(Path.Combine(options.DataFolder, $".room-{Environment.ProcessId}"))
                : null;
            _last = (reason, time.GetTimestamp());
            return reason;
        }
    }

    private string? Try(string file)
    {
        try
        {
            using var probe = new FileStream(
                file,
                FileMode.Create,
                FileAccess.Write,
                FileShare.None,
                bufferSize: 0,
                FileOptions.DeleteOnClose
            );
            probe.Write(Filling);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"The disk of {options.DataFolder} is full or cannot be written ({exception.Message.Split(" : ")[0]}). Free disk space, or restore access to the directory. {Consequence}";
        }
    }
}
