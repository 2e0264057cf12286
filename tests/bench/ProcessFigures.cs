using System.Globalization;

namespace Ham4Db.Bench;

/// <summary>What Linux reports of a process.</summary>
internal static class ProcessFigures
{
    /// <summary>The resident memory, including the pages of program files, which the kernel can drop.</summary>
    public static double ResidentMegabytes(int pid) => Megabytes(pid, "VmRSS:");

    /// <summary>The resident memory without the pages of program files.</summary>
    public static double PrivateMegabytes(int pid) => Megabytes(pid, "RssAnon:") + Megabytes(pid, "RssShmem:");

    public static int Descriptors(int pid) => Directory.GetFileSystemEntries($"/proc/{pid}/fd").Length;

    public static int Threads(int pid) => Directory.GetDirectories($"/proc/{pid}/task").Length;

    private static double Megabytes(int pid, string field)
    {
        var line = File.ReadLines($"/proc/{pid}/status").First(one => one.StartsWith(field, StringComparison.Ordinal));
        var kilobytes = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1];
        return double.Parse(kilobytes, CultureInfo.InvariantCulture) / 1024;
    }
}
