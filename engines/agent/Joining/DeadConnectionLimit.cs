using System.Globalization;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>Lets the kernel end a connection whose peer has vanished after about 25 s instead of 15 minutes.</summary>
/// <remarks>
/// If all replicas of a semi-synchronous MariaDB primary lose power, it hangs at their return until one of their old
/// connections ends. A firewall that drops packets keeps the replicas from resetting those.
/// </remarks>
internal static class DeadConnectionLimit
{
    private const string Current = "/proc/sys/net/ipv4/tcp_retries2";
    private const int Retries = 6;

    /// <summary>Whether the host keeps such connections for longer; false if it does not tell.</summary>
    public static async Task<bool> IsTooHighAsync() =>
        await SystemSetup.ReadAsync(Current) is { } current
        && int.Parse(current, CultureInfo.InvariantCulture) > Retries;

    /// <summary>Keeps a limit that is already lower.</summary>
    public static async Task LowerAsync()
    {
        if (!await IsTooHighAsync())
        {
            return;
        }

        var retries = Retries.ToString(CultureInfo.InvariantCulture);
        await SystemSetup.WriteAsync(
            "/etc/sysctl.d/60-ham4db.conf",
            $"# Written by 'ham4db-agent join', so that MariaDB notices replicas that have vanished.\nnet.ipv4.tcp_retries2 = {retries}\n",
            SystemSetup.ForAll
        );
        try
        {
            await File.WriteAllTextAsync(Current, retries);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A container may not change it, and the host is of use without it.
            await Console.Error.WriteLineAsync(
                $"Set net.ipv4.tcp_retries2 = {retries} for this host yourself, or MariaDB can hang for 15 minutes after all its replicas lose power. {exception.Message}"
            );
        }
    }
}
