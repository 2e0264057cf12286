using System.Net.Sockets;
using System.Reflection;

namespace Ham4Db.Engines.Shared;

/// <summary>
/// Finds a connection's socket. Drivers tell of a closed connection only while it is occupied, and a statement that sleeps for that would fill
/// process lists and slow logs. Should a new driver hide it elsewhere, a test fails and polling still notices.
/// </summary>
internal static class DriverSocket
{
    /// <summary>Follows private fields and properties from a connection.</summary>
    public static Socket? Find(object connection, params string[] path) =>
        path.Aggregate<string, object?>(connection, Read) as Socket;

    private static object? Read(object? owner, string name)
    {
        const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;
        return owner?.GetType().GetField(name, Hidden)?.GetValue(owner)
            ?? owner?.GetType().GetProperty(name, Hidden)?.GetValue(owner);
    }
}
