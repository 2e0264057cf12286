using Google.Protobuf;
using Ham4Db.Agent.Protocol;
using Ham4Db.Topologies;

namespace Ham4Db.Agent.Tests.Joining;

/// <summary>Runs the agent's program as root on the host that <c>host.sh</c> builds.</summary>
internal sealed class ScriptedHost
{
    /// <summary>What the stand-in for MySQL shows.</summary>
    public Dictionary<string, string> Variables { get; } =
        new(StringComparer.Ordinal)
        {
            ["version"] = "8.4.0",
            ["port"] = "3306",
            ["datadir"] = "/var/lib/mysql/",
            ["log_bin_basename"] = "/var/lib/mysql/own-bin",
        };

    /// <summary>What the helper is asked.</summary>
    public SetupRequest Request { get; init; } = new() { Step = SetupStep.SetupConfigure, Installs = true };

    /// <returns>What the script has printed.</returns>
    public async Task<string> RunAsync(string script)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can mount.");
        var token = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("ham4db-host-").FullName;
        await using var scratch = new ScratchFolder(folder);
        await using var manager = await StandInManager.StartAsync();
        var files = Directory.CreateDirectory(Path.Combine(folder, "files")).FullName;
        var texts = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["script"] = script,
            ["variables"] = string.Join('\0', Variables.Select(variable => $"{variable.Key}\0{variable.Value}")),
            ["manager"] = manager.Address,
            ["token"] = manager.JoinToken,
            ["authority"] = manager.Authority,
        };
        foreach (var (name, text) in texts)
        {
            await File.WriteAllTextAsync(Path.Combine(files, name), text, token);
        }

        await using (var request = File.Create(Path.Combine(files, "request")))
        {
            Request.WriteDelimitedTo(request);
        }

        var runtime = Path.GetDirectoryName(typeof(object).Assembly.Location);
        string[] isolated = ["--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
        string[] host =
        [
            Path.Combine(AppContext.BaseDirectory, "Joining", "host.sh"),
            folder,
            Path.GetFullPath($"{runtime}/../../../dotnet"),
            AgentExecutable.Command[1],
        ];
        var output = await Shell.RunAsync("unshare", [.. isolated, "bash", .. host], token);
        TestContext.Current.TestOutputHelper?.WriteLine(output);
        Assert.DoesNotContain("secret-of-root", output, StringComparison.Ordinal);
        Assert.DoesNotContain("Unhandled exception", output, StringComparison.Ordinal);
        return output;
    }
}
