using System.Reflection;

namespace Ham4Db.Engines.Shared;

/// <summary>
/// Finds a connection's socket and stream. Drivers tell of a closed connection only while it is occupied, and not how
/// it was closed. Should a new driver hide them elsewhere, a test fails and polling still notices.
/// </summary>
internal static class DriverSocket
{
    /// <summary>Follows private fields and properties from a connection.</summary>
    public static T? Find<T>(object connection, params string[] path)
        where T : class => path.Aggregate<string, object?>(connection, Read) as T;

    private static object? Read(object? owner, string name)
    {
        const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;
        return owner?.GetType().GetField(name, Hidden)?.GetValue(owner)
            ?? owner?.GetType().GetProperty(name, Hidden)?.GetValue(owner);
    }
}
