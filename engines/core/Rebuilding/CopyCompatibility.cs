using Ham4Db.Core.Model;

namespace Ham4Db.Core.Rebuilding;

/// <summary>Decides by their versions whether one server can take a physical copy of another. Pure.</summary>
public static class CopyCompatibility
{
    private static readonly Version FirstLenientClone = new(8, 0, 37);

    /// <summary>Whether the target can use the donor's files.</summary>
    public static bool Allows(InstanceSnapshot donor, InstanceSnapshot target) =>
        donor.MajorVersion == target.MajorVersion
        && (ReleaseOf(donor) == ReleaseOf(target) || !(IsStrict(donor) || IsStrict(target)));

    // Early releases of MySQL's clone plugin accept only their own patch release.
    private static bool IsStrict(InstanceSnapshot server) =>
        server is { Key.Engine: DatabaseEngine.MySql, Flavor: not ServerFlavor.MariaDb }
        && ReleaseOf(server) is { Major: 8 } release
        && release < FirstLenientClone;

    private static Version? ReleaseOf(InstanceSnapshot server) =>
        Version.TryParse(server.Version.Split('-')[0], out var release) ? release : null;
}
