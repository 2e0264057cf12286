using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.Functions;

/// <summary>Names the monotonic clock of a host, so that a restarted manager still recognizes a step of the wall clock.</summary>
internal static class HostBoot
{
    private const string BootId = "/proc/sys/kernel/random/boot_id";
    private const string TimeOffsets = "/proc/self/timens_offsets";

    private static readonly string? Own = Read();

    /// <summary>The name for a time provider; null if its clock cannot be compared with that of another process.</summary>
#pragma warning disable RS0030 // The provider is only compared.
    public static string? Of(TimeProvider time) => time == TimeProvider.System ? Own : (time as IBootClock)?.Boot;
#pragma warning restore RS0030

    // Clones of a running virtual machine share its boot ID, and a container can have an offset of its own.
    private static string? Read()
    {
        try
        {
            var offsets = File.Exists(TimeOffsets) ? File.ReadAllText(TimeOffsets) : "";
            var identity = Encoding.UTF8.GetBytes(File.ReadAllText(BootId) + Environment.MachineName + offsets);
            return Convert.ToHexStringLower(SHA256.HashData(identity))[..12];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

/// <summary>A time provider that stands for another host, as in the simulator.</summary>
internal interface IBootClock
{
    /// <summary>Changes whenever that host starts.</summary>
    string Boot { get; }
}
