using System.Text.Json;
using Ham4Db.Cli.Tests.Support;

namespace Ham4Db.Cli.Tests;

/// <summary>What is said of a configuration: of the one in force, and of a file before it is.</summary>
public sealed class ConfigurationTests : IDisposable
{
    private const string Nowhere = "http://127.0.0.1:1";

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-configuration-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Warnings_of_a_running_service_are_marked()
    {
        await using var service = await Service.StartAsync(_folder, "--config", Save("""{ "NoSuchKey": 1 }"""));
        var lines = (await CliRun.AskAsync(service.Address, "configuration")).Output.Split('\n');
        Assert.Single(lines, line =>
            line.StartsWith("Warning: ", StringComparison.Ordinal)
            && line.Contains("NoSuchKey", StringComparison.Ordinal)
        );
        Assert.Single(lines, line =>
            line.EndsWith("Configuration file in use.", StringComparison.Ordinal) && line.StartsWith('/')
        );
    }

    [Theory]
    [InlineData("POLL=x\n POLL = '3' \r\n#POLL=y", true)]
    [InlineData("POLL=\"1\\\n0\"\nOTHER='\nPOLL=x\n'", true)]
    [InlineData("not an assignment\nPOLL=\\3", true)]
    [InlineData("POLL='\\3'", false)]
    [InlineData("#POLL=3", false)]
    [InlineData("POLL=3\nHam4Db__ProbeShards=x", false)]
    public async Task The_check_reads_the_environment_file(string variables, bool isValid)
    {
        var file = Save("""{ "InstancePollSeconds": "${POLL}" }""");
        await File.WriteAllTextAsync(
            Path.Join(Path.GetDirectoryName(file), "ham4db.env"),
            variables,
            TestContext.Current.CancellationToken
        );
        var run = await CliRun.OfAsync(["configuration", "--check", file]);
        Assert.Equal(isValid ? ExitCodes.Ok : ExitCodes.Configuration, run.ExitCode);
    }

    [Fact]
    public async Task All_is_said_of_a_file_that_would_start()
    {
        var file = Save("""{ "InstancePollSeconds": 3, "NoSuchKey": 1 }""");
        var run = await CliRun.OfAsync(["configuration", "--check", file, "--api", Nowhere]);
        Assert.Equal((ExitCodes.Ok, ""), (run.ExitCode, run.Error));
        Assert.Contains($"Warning: {file}:1: NoSuchKey", run.Output, StringComparison.Ordinal);
        Assert.EndsWith("The configuration has no errors.\n", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Errors_and_warnings_are_said_of_a_file_that_would_not()
    {
        var file = Save(
            "{ \"NoSuchKey\": 1,\n\"InstancePollSeconds\": \"x\",\n\"RecoverMasterClusterFilters\": [\"(\"] }"
        );
        var run = await CliRun.OfAsync(["configuration", "--check", file]);
        Assert.Equal(
            (ExitCodes.Configuration, "The service would not start: the configuration has 2 errors.\n"),
            (run.ExitCode, run.Error)
        );
        foreach (
            var line in (string[])
                [
                    $"Warning: {file}:1: NoSuchKey",
                    $"Error: {file}:2: InstancePollSeconds",
                    $"Error: {file}:3: RecoverMasterClusterFilters",
                ]
        )
        {
            Assert.Contains(line, run.Output, StringComparison.Ordinal);
        }

        var json = await CliRun.OfAsync(["configuration", "--check", file, "--json"]);
        Assert.Equal(ExitCodes.Configuration, json.ExitCode);
        Assert.Equal(
            2,
            JsonElement
                .Parse(json.Output)
                .GetProperty("notes")
                .EnumerateArray()
                .Count(note => note.GetProperty("level").GetString() == "error")
        );
    }

    [Theory]
    [InlineData("nosuch.json", "cannot be read")]
    [InlineData("broken.json", "not valid JSON")]
    [InlineData("tls.json", "SSLCertFile")]
    public async Task What_only_the_start_would_find_is_found(string name, string words)
    {
        File.WriteAllText(Path.Combine(_folder, "no.pem"), "no certificate");
        File.WriteAllText(Path.Combine(_folder, "broken.json"), "{ \"Debug\": ");
        File.WriteAllText(
            Path.Combine(_folder, "tls.json"),
            $$"""{ "UseSSL": true, "SSLCertFile": "{{_folder}}/no.pem", "SSLPrivateKeyFile": "{{_folder}}/no.pem" }"""
        );
        var run = await CliRun.OfAsync(["configuration", "--check", Path.Combine(_folder, name)]);
        Assert.Equal(ExitCodes.Configuration, run.ExitCode);
        Assert.Contains(words, run.Output, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(_folder));
    }

    private string Save(string text)
    {
        var file = Path.Combine(_folder, "ham4db.conf.json");
        File.WriteAllText(file, text);
        return file;
    }
}
