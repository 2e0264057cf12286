using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Ham4Db.Agent.Joining;

/// <summary>
/// Turns this whole process from root into another account until it is disposed. Root does that before it touches the
/// database account's files, so no link or setting there leads to anything that the account could not reach itself.
/// </summary>
internal sealed partial class Impersonation : IDisposable
{
    private const uint Root = 0;

    private (uint Group, uint[] Groups)? _former;

    /// <summary>Does nothing unless this process is root, and another account owns the path.</summary>
    /// <param name="path">An entry of a directory that only root can change.</param>
    /// <exception cref="IOException">The kernel has refused.</exception>
    public void BecomeOwnerOf(string path)
    {
        if (GetUser() != Root || ForeignFiles.FindOwner(path) is not { User: not Root } owner)
        {
            return;
        }

        var groups = new uint[GetGroups(0, [])];
        Check(GetGroups(groups.Length, groups));
        _former = (GetGroup(), groups);
        Check(SetGroups(0, []));
        Check(SetGroup(owner.Group, owner.Group, owner.Group));

        // The saved ID lets this process return, and keeps the account from tracing it. No child inherits it.
        Check(SetUser(owner.User, owner.User, saved: Root));
    }

    public void Dispose()
    {
        if (_former is not var (group, groups))
        {
            return;
        }

        _former = null;
        Check(SetUser(Root, Root, Root));
        Check(SetGroup(group, group, group));
        Check(SetGroups((nuint)groups.Length, groups));
    }

    private static void Check(int result)
    {
        if (result < 0)
        {
            var cause = new Win32Exception(Marshal.GetLastPInvokeError());
            throw new IOException($"The process cannot change between root and the database account: {cause.Message}");
        }
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetUser();

    [LibraryImport("libc", EntryPoint = "getegid")]
    private static partial uint GetGroup();

    [LibraryImport("libc", EntryPoint = "getgroups", SetLastError = true)]
    private static partial int GetGroups(int count, [Out] uint[] groups);

    [LibraryImport("libc", EntryPoint = "setgroups", SetLastError = true)]
    private static partial int SetGroups(nuint count, [In] uint[] groups);

    [LibraryImport("libc", EntryPoint = "setresgid", SetLastError = true)]
    private static partial int SetGroup(uint real, uint effective, uint saved);

    [LibraryImport("libc", EntryPoint = "setresuid", SetLastError = true)]
    private static partial int SetUser(uint real, uint effective, uint saved);
}
