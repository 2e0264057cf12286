using System.Globalization;

namespace Ham4Db.Core.Ports;

/// <summary>Name of a second lock beside a named one, by which it is known on every server on whose behalf the first is held.</summary>
public static class LockMark
{
    /// <summary>The mark of a lock.</summary>
    /// <param name="name">The lock.</param>
    /// <param name="uid">The recovery or operation that holds it.</param>
    /// <param name="epoch">Its fencing token: another manager goes on with the same recovery under a newer one.</param>
    public static string Of(string name, string uid, long epoch) =>
        string.Create(CultureInfo.InvariantCulture, $"{name}/{uid}/{epoch}");
}
