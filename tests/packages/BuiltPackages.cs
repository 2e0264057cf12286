using System.Runtime.InteropServices;
using Ham4Db.Topologies;

[assembly: AssemblyFixture(typeof(Ham4Db.Packages.Tests.BuiltPackages))]

namespace Ham4Db.Packages.Tests;

/// <summary>What packaging/build.sh makes, and an empty Debian to install it into. HAM4DB_PACKAGES names a folder that it has filled already.</summary>
public sealed class BuiltPackages : IAsyncLifetime
{
    private readonly TemporaryFolder _work = new();

    public static string Runtime =>
        RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "linux-arm64" : "linux-x64";

    public string Folder { get; private set; } = "";

    /// <summary>The tarballs, unpacked: NAME/usr.</summary>
    public string Trees => Path.Combine(_work.Path, "trees");

    /// <summary>The service's package as version 0.0.1, with another sample configuration and a file that is gone since.</summary>
    public string Older => Path.Combine(_work.Path, "older");

    /// <summary>A tar file of Debian's essential packages and of those that ours depend on.</summary>
    public string Debian => Path.Combine(_work.Path, "debian.tar");

    public async ValueTask InitializeAsync()
    {
        Folder = Environment.GetEnvironmentVariable("HAM4DB_PACKAGES") ?? Path.Combine(_work.Path, "packages");
        if (!Directory.Exists(Folder))
        {
            await Bash.RunAsync($"packaging/build.sh {Folder} {Runtime}");
        }
        var (archive, release) = await DebianArchive.FindArchiveAsync("An empty Debian", CancellationToken.None);
        await Bash.RunAsync(
            $"""
            for name in ham4db ham4db-agent; do
              mkdir -p {Trees}/$name/usr
              tar -xf {Folder}/$name-[0-9]*-{Runtime}.tar.gz --strip-components=1 -C {Trees}/$name/usr
            done
            cp -a {Trees}/ham4db {Older}.tree
            echo '// older' | tee {Older}.tree/usr/lib/ham4db/gone >>{Older}.tree/usr/share/ham4db/ham4db.conf.json
            mkdir {Older}
            packaging/wrap.sh ham4db 0.0.1 {Runtime} {Older}.tree {Older}
            needs=$(dpkg-deb --field {Older}/*.deb Depends | sed -E 's/ [(|][^,]*//g')
            apt-config dump Acquire >{_work.Path}/apt.conf
            unshare --mount mmdebstrap --variant=essential --include="$needs" --aptopt={_work.Path}/apt.conf --dpkgopt=force-unsafe-io {release} {Debian} {archive}
            """
        );
    }

    public ValueTask DisposeAsync()
    {
        _work.Dispose();
        return ValueTask.CompletedTask;
    }
}
