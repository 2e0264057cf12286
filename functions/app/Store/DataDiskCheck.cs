using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Store;

/// <summary>
/// Says whether what is begun now can be kept. What the runtime cannot write it holds back until it can, which may be hours later, when nobody wants it any more: so on a full or
/// read-only disk nothing is begun.
/// </summary>
public sealed class DataDiskCheck(Ham4DbOptions options, TimeProvider time)
{
    // More than a change writes, files of databases growing by whole pages.
    private const int Room = 256 << 10;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly byte[] Filling = new byte[Room];

    private readonly Lock _lock = new();
    private (string? Reason, DateTimeOffset Until)? _last;

    /// <summary>Why nothing can be kept, as a sentence; null where it can, and where nothing is kept in a folder.</summary>
    public string? WhyNot()
    {
        lock (_lock)
        {
            var reason = Directory.Exists(options.DataFolder)
                ? Try(Path.Combine(options.DataFolder, $".room-{Environment.ProcessId}"))
                : null;
            _last = (reason, time.GetSteadyNow() + Second);
            return reason;
        }
    }

    /// <summary>The same as it was within the last second, for who asks all the time.</summary>
    public string? WhyNotLately()
    {
        lock (_lock)
        {
            return _last is { } last && time.GetSteadyNow() < last.Until ? last.Reason : WhyNot();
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
            return $"The disk of {options.DataFolder} is full or cannot be written ({exception.Message.Split(" : ")[0]}). Free disk space, or restore access to the directory; until then nothing is changed and no recovery begins.";
        }
    }
}
