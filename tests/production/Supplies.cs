using System.Runtime.InteropServices;
using Ham4Db.Topologies;

[assembly: AssemblyFixture(typeof(Ham4Db.Production.Tests.Supplies))]
[assembly: CollectionBehavior(CollectionBehavior.CollectionPerAssembly)]

namespace Ham4Db.Production.Tests;

/// <summary>The packages and the Debian image that all hosts use. HAM4DB_PACKAGES names packages that are built already.</summary>
public sealed class Supplies : IAsyncLifetime
{
    private const string ReleasedCommit = "8da15655";

    private readonly TemporaryFolder _work = new();

    public string Folder => _work.Path;

    public string Share => Path.Combine(Folder, "share");

    private static string Runtime =>
        RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "linux-arm64" : "linux-x64";

    public async ValueTask InitializeAsync()
    {
        var packages = Environment.GetEnvironmentVariable("HAM4DB_PACKAGES") ?? Path.Combine(Folder, "packages");
        var (archive, release) = await DebianArchive.FindArchiveAsync("The production test", CancellationToken.None);
        var optional = LongMatrix.IsWanted ? "postgresql python3 curl" : "";
        var names = Lab.Numbers.Select(host => $"10.0.0.{host.Value} {host.Key}");
        await File.WriteAllLinesAsync(Path.Combine(Folder, "names"), names);
        await RunAsync(
            $"""
            [ -d {packages} ] || packaging/build.sh {packages} {Runtime}
            mkdir {Share}
            cp {packages}/*_$(dpkg --print-architecture).deb {Share}
            tests/production/hosts.sh {Folder} image {archive} {release} mariadb-server mariadb-backup {optional}
            """
        );
    }

    /// <summary>Puts the packages of the released commit in /mnt/released. They are built from the Git history once.</summary>
    public Task AddReleasedAsync()
    {
        var cache = Path.Combine(ServerBinaries.CacheFolder, $"ham4db-{ReleasedCommit}-packages");
        return RunAsync(
            $"""
            if [ ! -e {cache}/SHA256SUMS ]; then
              mkdir {Folder}/sources
              git archive {ReleasedCommit} | tar -x -C {Folder}/sources
              {Folder}/sources/packaging/build.sh {cache} {Runtime}
            fi
            mkdir -p {Share}/released
            cp {cache}/*.deb {Share}/released
            """
        );
    }

    /// <summary>No stable Debian has MySQL, so the hosts get the test servers' 8.4 as /mnt/mysql.</summary>
    public async Task AddMySqlAsync()
    {
        await ServerBinaries.EnsureAsync(ServerFlavor.MySql84, progress: null, TestContext.Current.CancellationToken);
        var installed = Path.Combine(Path.GetTempPath(), $"ham4db-{Environment.UserName}-mysql-server-8.4");
        await RunAsync($"[ -d {Share}/mysql ] || cp -a {installed} {Share}/mysql");
    }

    public ValueTask DisposeAsync()
    {
        _work.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task RunAsync(string script)
    {
        var run = await ProgramRun.OfAsync("bash", ["-ec", script], limit: TimeSpan.FromMinutes(25));
        Assert.True(run.Code == 0, $"{script}\n{run.Output}\n{run.Errors}");
    }
}
