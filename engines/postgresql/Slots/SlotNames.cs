using System.Security.Cryptography;
using System.Text;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.PostgreSql.Slots;

/// <summary>The names of Ham4Db's own slots. They hold all the state, so any manager can continue from them.</summary>
internal static class SlotNames
{
    public const string Own = "ham4db_";

    /// <summary>On the primary, marks a tool's slot, which cannot be recognized while the tool is away. It retains no WAL.</summary>
    public const string Kept = "ham4db_kept_";

    /// <summary>On a standby, stands in for a tool's slot. Under another name, the tool cannot connect to it by mistake.</summary>
    public const string Copy = "ham4db_copy_";

    /// <summary>Retains WAL for a standby that streams without a slot.</summary>
    public const string Member = "ham4db_member_";

    /// <summary>The longest name that fits after a prefix.</summary>
    public const int Longest = 51;

    /// <summary>Whether a slot is one of these three kinds.</summary>
    public static bool IsManaged(string name) =>
        name.StartsWith(Kept, StringComparison.Ordinal)
        || name.StartsWith(Copy, StringComparison.Ordinal)
        || name.StartsWith(Member, StringComparison.Ordinal);

    public static string OfMember(InstanceKey key) => Member + Digest(key);

    public static string Digest(InstanceKey key) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key.ToString())))[..12];
}
