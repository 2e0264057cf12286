namespace Ham4Db.Faults.Tests.Manager;

/// <summary>A wall clock for one process, by libfaketime. The monotonic clock is left alone.</summary>
internal sealed class FakeClock
{
    private readonly string _file;
    private int _offsetSeconds;

    public FakeClock(string folder)
    {
        _file = Path.Combine(folder, "clock");
        Step(0);
    }

    /// <summary>The command prefix that runs a program on this clock.</summary>
    public IReadOnlyList<string> Prefix =>
        [
            "env",
            $"LD_PRELOAD={FindLibrary()}",
            $"FAKETIME_TIMESTAMP_FILE={_file}",
            "FAKETIME_CACHE_DURATION=1",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
        ];

    /// <summary>Removes what the library leaves after SIGKILL, which would stop a later process with the same id.</summary>
    public static void CleanUpAfter(int processId)
    {
        File.Delete($"/dev/shm/faketime_shm_{processId}");
        File.Delete($"/dev/shm/sem.faketime_sem_{processId}");
    }

    public void Step(int seconds)
    {
        _offsetSeconds += seconds;
        // The library must never read half a file.
        File.WriteAllText(_file + ".new", $"{_offsetSeconds:+0;-0}\n");
        File.Move(_file + ".new", _file, overwrite: true);
    }

    private static string FindLibrary() =>
        Directory
            .EnumerateDirectories("/usr/lib")
            .Select(folder => Path.Combine(folder, "faketime", "libfaketimeMT.so.1"))
            .FirstOrDefault(File.Exists)
        ?? throw new InvalidOperationException("A clock step needs the package faketime.");
}
