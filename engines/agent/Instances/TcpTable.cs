using System.Globalization;

namespace Ham4Db.Agent.Instances;

/// <summary>The kernel's list of the TCP sockets on this host.</summary>
internal static class TcpTable
{
    private const string Established = "01";

    private static readonly string[] Files = ["/proc/net/tcp", "/proc/net/tcp6"];

    /// <summary>The columns of each socket with a local port and a state.</summary>
    public static IEnumerable<string[]> Read(int port, string state)
    {
        var suffix = $":{port.ToString("X4", CultureInfo.InvariantCulture)}";
        return Files
            .Where(File.Exists)
            .SelectMany(File.ReadLines)
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(row => row.Length > 9 && row[3] == state && row[1].EndsWith(suffix, StringComparison.Ordinal));
    }

    /// <summary>How often the oldest unacknowledged segment was sent again, for each client port of a server.</summary>
    public static ILookup<int, int> ReadRetransmissions(int port) =>
        Read(port, Established).ToLookup(row => ParseHex(row[2].Split(':')[1]), row => ParseHex(row[6]));

    private static int ParseHex(string hex) => int.Parse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
