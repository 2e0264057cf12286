using System.Runtime.Versioning;
using System.Text.Json;
using Ham4Db.Cli.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.Cli.Tests;

/// <summary>Tables go from a data folder to a database server and back, and the service finds them there.</summary>
[SupportedOSPlatform("linux")]
public sealed class StorageCommandTests : IDisposable
{
    private const string Secret = "st@re-secret";

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-cli-test-").FullName;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private string Data => Path.Combine(_folder, "data");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_service_moves_to_a_database_and_back()
    {
        await using var topology = await Topology.StartAsync(
            new TopologyOptions
            {
                Flavor = ServerFlavor.MariaDb,
                Layout = new([-1]),
                SemiSync = false,
            },
            Ct
        );
        await topology.Primary.ExecuteAsync(
            $"CREATE USER store@'%' IDENTIFIED BY '{Secret}'; GRANT ALL ON ham4db.* TO store@'%'",
            Ct
        );
        var address = $"mysql://store:{Secret}@{topology.Primary.Host}:{topology.Primary.Port}/ham4db";
        var config = Path.Combine(_folder, "shared.conf.json");
        await File.WriteAllTextAsync(config, JsonSerializer.Serialize(new { Storage = address }), Ct);
        await using (var service = await Service.StartAsync(Data))
        {
            Assert.Equal(0, (await CliRun.AskAsync(service.Address, "recoveries", "disable")).ExitCode);
            var busy = await CopyAsync(Data, address);
            Assert.Equal(ExitCodes.AlreadyRunning, busy.ExitCode);
            Assert.Contains("in use by another process", busy.Error, StringComparison.Ordinal);
        }

        var there = await CliRun.OfAsync(
            [
                "storage",
                "copy",
                "--from",
                Data,
                "--to",
                address.Replace(Secret, "${STORE_PASSWORD}", StringComparison.Ordinal),
            ],
            variables: new Dictionary<string, string> { ["STORE_PASSWORD"] = Secret }
        );
        Assert.Equal((0, ""), (there.ExitCode, there.Error));
        Assert.Contains("Set Storage to this address", there.Output, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, there.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCodes.Refused, (await CopyAsync(Data, address)).ExitCode);

        var elsewhere = Path.Combine(_folder, "elsewhere");
        await using (var service = await Service.StartAsync(elsewhere, "--config", config))
        {
            await CheckAsync(service);
        }
        Assert.False(File.Exists(Path.Combine(elsewhere, "fleet.db")));

        var back = await CopyAsync(address, Path.Combine(_folder, "back"), "--json");
        Assert.Equal(0, back.ExitCode);
        Assert.True(JsonElement.Parse(back.Output).GetProperty("rows").GetInt64() > 0);
        await using (var service = await Service.StartAsync(Path.Combine(_folder, "back")))
        {
            await CheckAsync(service);
        }
    }

    [Theory]
    [InlineData("nosuch", "other", ExitCodes.DataFolder, "There is no file")]
    [InlineData("https://fleet.table.core.windows.net", "other", ExitCodes.Usage, "begins with mysql://")]
    [InlineData("mysql://user:st@re-secret@/ham4db", "other", ExitCodes.Usage, "has no host")]
    [InlineData("mysql://user:${NOT_SET}@h/ham4db", "other", ExitCodes.Usage, "NOT_SET is not set")]
    [InlineData(
        "mysql://user:st@re-secret@127.0.0.1:1/ham4db",
        "other",
        ExitCodes.DataFolder,
        "127.0.0.1:1 cannot be used"
    )]
    public async Task What_cannot_be_copied_is_one_sentence_and_the_right_code(
        string from,
        string to,
        int code,
        string words
    )
    {
        var run = await CopyAsync(
            from.Contains(':', StringComparison.Ordinal) ? from : Path.Combine(_folder, from),
            Path.Combine(_folder, to)
        );
        Assert.Equal((code, ""), (run.ExitCode, run.Output));
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, run.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(_folder, to)));
    }

    private static Task<CliRun> CopyAsync(string from, string to, params string[] more) =>
        CliRun.OfAsync(["storage", "copy", "--from", from, "--to", to, .. more]);

    // Recoveries were disabled before the tables went on their way.
    private static async Task CheckAsync(Service service)
    {
        var run = await CliRun.AskAsync(service.Address, "recoveries", "status");
        Assert.Equal(0, run.ExitCode);
        Assert.Contains("disabled", run.Output, StringComparison.OrdinalIgnoreCase);
    }
}
