using System.Globalization;
using System.Net;
using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.Instances;

/// <summary>A listening TCP socket on this host, according to /proc.</summary>
internal sealed record Listener(IPAddress Address, string Inode)
{
    private const string Listening = "0A";

    public static List<Listener> At(int port) =>
        [.. TcpTable.Read(port, Listening).Select(row => new Listener(ParseAddress(row[1].Split(':')[0]), row[9]))];

    public bool Accepts(IPAddress address) => AdvertisedAddress.IsAny(Address) || Address.Equals(address);

    /// <summary>Whether a process has the socket open; false if the agent may not look.</summary>
    public bool BelongsTo(int pid)
    {
        try
        {
            return new DirectoryInfo($"/proc/{pid}/fd")
                .EnumerateFileSystemInfos()
                .Any(descriptor => descriptor.LinkTarget == $"socket:[{Inode}]");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // The kernel prints each 32-bit word in the host's byte order.
    private static IPAddress ParseAddress(string hex)
    {
        var words = hex.Chunk(8).Select(word => uint.Parse(word, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
        return new(words.SelectMany(BitConverter.GetBytes).ToArray());
    }
}
