using System.Globalization;
using System.Runtime.InteropServices;

namespace Ham4Db.Agent.Commands;

/// <summary>Processes of this host, by what the kernel says of them.</summary>
internal static partial class ProcessTable
{
    private const int SignalInterrupt = 2;
    private const int SignalKill = 9;
    private const int SignalTerminate = 15;
    private const int SignalContinue = 18;
    private const int SignalStop = 19;

    /// <summary>The state letter, and when it started in ticks since the host did: with the id, a name that is never used twice.</summary>
    public static (char State, long StartTicks)? Find(int pid)
    {
        try
        {
            // The name in brackets may hold anything, blanks and brackets too.
            var text = File.ReadAllText($"/proc/{pid}/stat");
            var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
            return (fields[0][0], long.Parse(fields[19], CultureInfo.InvariantCulture));
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or FormatException or IndexOutOfRangeException)
        {
            return null;
        }
    }

    public static bool IsAlive(int pid) => Find(pid) is { State: not ('Z' or 'X') };

    /// <summary>The command line of a process; empty if it cannot be read.</summary>
    public static string[] ArgumentsOf(int pid) =>
        TryRead($"/proc/{pid}/cmdline").Split('\0', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The systemd service of a process, given by its ID or as "self"; empty for none.</summary>
    public static string UnitOf(string process) =>
        TryRead($"/proc/{process}/cgroup")
            .Split('/', '\n')
            .LastOrDefault(part => part.EndsWith(".service", StringComparison.Ordinal))
        ?? "";

    /// <summary>Ends a process with all that descend from it, if it is still the one that started then.</summary>
    public static void Kill(int pid, long startTicks)
    {
        if (Find(pid) is not { } found || found.StartTicks != startTicks)
        {
            return;
        }

        // The kernel resumes suspended children whose parent dies if that orphans their group, so they are killed first.
        var family = Descendants(pid);
        if (found.State == 'T')
        {
            family.Reverse();
        }
        foreach (var member in family)
        {
            _ = SendSignal(member, SignalKill);
        }
    }

    /// <summary>Whether this account may send signals to a process.</summary>
    public static bool MaySignal(int pid) => pid > 0 && SendSignal(pid, 0) == 0;

    /// <summary>Sends SIGSTOP to a process and its descendants.</summary>
    public static void Suspend(int pid) => SignalFamily(pid, SignalStop);

    /// <summary>Sends SIGCONT to a process and its descendants.</summary>
    public static void Resume(int pid) => SignalFamily(pid, SignalContinue);

    /// <summary>Sends SIGINT.</summary>
    /// <returns>Whether the signal was sent.</returns>
    public static bool Interrupt(int pid) => pid > 0 && SendSignal(pid, SignalInterrupt) == 0;

    /// <summary>Sends SIGTERM to a process if it is still the one that started then.</summary>
    public static void Terminate(int pid, long startTicks)
    {
        if (Find(pid)?.StartTicks == startTicks)
        {
            _ = SendSignal(pid, SignalTerminate);
        }
    }

    /// <summary>Some process of this host has this name.</summary>
    public static bool Exists(string name) =>
        Directory
            .EnumerateDirectories("/proc")
            .Where(folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]))
            .Any(folder =>
            {
                try
                {
                    return File.ReadAllText(Path.Combine(folder, "comm")).TrimEnd() == name;
                }
                catch (Exception e) when (e is IOException or UnauthorizedAccessException)
                {
                    return false;
                }
            });

    /// <summary>Kills the PostgreSQL child processes that work in a data directory, even if their postmaster is gone.</summary>
    public static void KillBackends(string dataFolder)
    {
        // The lock file identifies the directory under any of its paths.
        var lockFile = TryRead(Path.Combine(dataFolder, "postmaster.pid"));
        var pids = Directory
            .EnumerateDirectories("/proc")
            .Select(folder => Path.GetFileName(folder))
            .Where(name => name.All(char.IsAsciiDigit));
        foreach (var pid in lockFile.Length > 0 ? pids : [])
        {
            var isBackend = TryRead($"/proc/{pid}/cmdline").StartsWith("postgres: ", StringComparison.Ordinal);
            if (isBackend && TryRead($"/proc/{pid}/cwd/postmaster.pid") == lockFile)
            {
                _ = SendSignal(int.Parse(pid, CultureInfo.InvariantCulture), SignalKill);
            }
        }
    }

    private static void SignalFamily(int pid, int signal)
    {
        foreach (var member in pid > 0 ? Descendants(pid) : [])
        {
            _ = SendSignal(member, signal);
        }
    }

    private static string TryRead(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private static List<int> Descendants(int pid)
    {
        var found = new List<int> { pid };
        for (var i = 0; i < found.Count; i++)
        {
            try
            {
                found.AddRange(
                    File.ReadAllText($"/proc/{found[i]}/task/{found[i]}/children")
                        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                        .Select(text => int.Parse(text, CultureInfo.InvariantCulture))
                );
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Gone meanwhile.
            }
        }

        return found;
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int processId, int signal);
}
