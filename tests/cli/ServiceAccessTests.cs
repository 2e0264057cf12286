using Ham4Db.Cli.Commands;

namespace Ham4Db.Cli.Tests;

public sealed class ServiceAccessTests : IDisposable
{
    // Only its owner can read a temporary file.
    private readonly string _key = Path.GetTempFileName();

    [Fact]
    public void A_file_that_only_root_can_read_is_named()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can act as another account.");

        Assert.Equal([_key], ServiceAccess.FindUnreadable("nobody", [_key, "/bin/sh"]));
        Assert.Empty(ServiceAccess.FindUnreadable("no-such-account", [_key]));
    }

    public void Dispose() => File.Delete(_key);
}
