using System.Runtime.InteropServices;
using Ham4Db.Topologies;

[assembly: AssemblyFixture(typeof(Ham4Db.Production.Tests.Supplies))]
[assembly: CollectionBehavior(CollectionBehavior.CollectionPerAssembly)]

namespace Ham4Db.Production.Tests;

/// <summary>The packages and the Debian image that all hosts use. HAM4DB_PACKAGES names packages that are built already.</summary>
public sealed class Supplies : IAsyncLifetime
{
    /// <summary>The last release without the setup commands.</summary>
    public const string ManualRelease = "8da15655";

    /// <summary>The latest release.</summary>
    public const string LatestRelease = "13bd719f";

    /// <summary>The Debian packages of Patroni and its store.</summary>
    public const string Patroni = "patroni etcd-server python3-etcd";

    private const string Applications =
        "python3-django python3-mysqldb python3-psycopg mediawiki php-cli php-mysql php-pgsql";

    private readonly TemporaryFolder _work = new();

    /// <summary>The directory of the hosts with Debian 13.</summary>
    public string Folder => _work.Path;

    public string Share => Path.Combine(Folder, "share");

    /// <summary>The Debian packages that the hosts have beside MariaDB and the routers; null for those of the tests.</summary>
    public string? Programs { get; init; }

    private static string Runtime =>
        RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "linux-arm64" : "linux-x64";

    public async ValueTask InitializeAsync()
    {
        var packages = Environment.GetEnvironmentVariable("HAM4DB_PACKAGES") ?? Path.Combine(Folder, "packages");
        await RunAsync(
            $"""
            [ -d {packages} ] || packaging/build.sh {packages} {Runtime}
            mkdir {Share}
            cp {packages}/*_$(dpkg --print-architecture).deb {Share}
            """
        );
        var forLongTests = $"postgresql pgbouncer pgbackrest sqlite3 python3 curl {Applications} {Patroni}";
        await AddImageAsync(Folder, "trixie", Programs ?? (LongMatrix.IsWanted ? forLongTests : ""));
    }

    /// <returns>The directory of hosts with Debian 12.</returns>
    public async Task<string> AddDebian12Async()
    {
        var folder = Path.Combine(Folder, "bookworm");
        if (!Directory.Exists(folder))
        {
            await RunAsync($"mkdir {folder}; ln -s {Share} {folder}/share");
            await AddImageAsync(folder, "bookworm", "postgresql");
        }

        return folder;
    }

    /// <summary>Puts the database servers of Debian 13 in the repository /mnt/trixie.</summary>
    /// <returns>The directory of hosts with Debian 12.</returns>
    public async Task<string> AddUpgradeAsync()
    {
        var folder = await AddDebian12Async();
        var (archive, _) = await DebianArchive.FindArchiveAsync("The production test", CancellationToken.None);
        await RunAsync(
            $"tests/production/hosts.sh {folder} newer {archive} trixie mariadb-server mariadb-backup postgresql-17"
        );
        return folder;
    }

    /// <summary>No Debian has orchestrator, so HAM4DB_ORCHESTRATOR names its program. It becomes /mnt/orchestrator.</summary>
    public Task AddOrchestratorAsync()
    {
        var program = Environment.GetEnvironmentVariable("HAM4DB_ORCHESTRATOR");
        Assert.SkipWhen(program is null, "HAM4DB_ORCHESTRATOR names no program.");
        return RunAsync($"cp {program} {Share}/orchestrator");
    }

    /// <summary>Puts the packages of a released commit in /mnt/COMMIT. They are built from the Git history once.</summary>
    public Task AddReleasedAsync(string commit)
    {
        var cache = Path.Combine(ServerBinaries.CacheFolder, $"ham4db-{commit}-packages");
        return RunAsync(
            $"""
            if [ ! -e {cache}/SHA256SUMS ]; then
              mkdir {Folder}/{commit}
              git archive {commit} | tar -x -C {Folder}/{commit}
              # The release names an older SDK, and its build runs a program for an older runtime.
              rm {Folder}/{commit}/global.json
              DOTNET_ROLL_FORWARD=Major {Folder}/{commit}/packaging/build.sh {cache} {Runtime}
            fi
            mkdir -p {Share}/{commit}
            cp {cache}/*.deb {Share}/{commit}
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

    private static async Task AddImageAsync(string folder, string release, string optional)
    {
        var (archive, _) = await DebianArchive.FindArchiveAsync("The production test", CancellationToken.None);
        var names = Lab.Numbers.Select(host => $"10.0.0.{host.Value} {host.Key}");
        await File.WriteAllLinesAsync(Path.Combine(folder, "names"), names, CancellationToken.None);
        await RunAsync(
            $"tests/production/hosts.sh {folder} image {archive} {release} mariadb-server mariadb-backup {optional}"
        );
    }

    private static async Task RunAsync(string script)
    {
        var run = await ProgramRun.OfAsync("bash", ["-ec", script], limit: TimeSpan.FromMinutes(25));
        Assert.True(run.Code == 0, $"{script}\n{run.Output}\n{run.Errors}");
    }
}
