using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Tests.Configuration;
using Ham4Db.Functions.Tests.Webhooks;
using Ham4Db.Functions.Tests.Webhooks.Fixtures;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ham4Db.Functions.Tests.ProcessHooks;

/// <summary>Single commands in real shells.</summary>
public sealed class HookShellTests
{
    private const string Alias = "a  'b' \"c\" $(echo d) `echo e`; * \\ {failedHost} 库";

    [Theory]
    [InlineData("printf '<%s>' VALUE")]
    [InlineData("printf '<%s>' 'VALUE'")]
    [InlineData("printf '<%s>' \"VALUE\"")]
    [InlineData("printf '<%s>' \"$(printf %s 'VALUE')\"")]
    [InlineData("printf '<%s>' \"`printf %s VALUE`\"")]
    [InlineData(": \\' \"it's\" # don't\nprintf %s '<VALUE>'")]
    [InlineData("printf '<%s>' \"${ORC_FAILURE_CLUSTER_ALIAS}\"")]
    public async Task A_value_arrives_unchanged_in_any_quoting(string command)
    {
        foreach (var shell in new[] { "bash", "/bin/sh" })
        {
            var result = await RunAsync(command, new() { ProcessesShellCommand = shell });
            Assert.EndsWith($"succeeded. Output: <{Alias}>", result.Description);
        }
    }

    [Theory]
    [InlineData("eval echo VALUE")]
    [InlineData("/bin/sh -c 'echo VALUE'")]
    [InlineData("echo \"echo VALUE\" | bash")]
    [InlineData("cat <<'END'\nVALUE\nEND")]
    public async Task A_value_that_would_be_parsed_again_loses_its_special_characters(string command) =>
        Assert.Contains(
            "replaced with underscores. Output: a___b___c____echo_d_",
            (await RunAsync(command, new())).Description
        );

    [Theory]
    [InlineData("echo {slaveHosts} $ORC_RECOVERY_UID $ORC_IS_CO_MASTER {other}", "db2:3306,db3:3306 1 false {other}")]
    [InlineData("echo $(({failedPort} + 1)); cat", "Output: 3307")]
    [InlineData("echo hunter2 >&2; exit 3", "exit status 3. Output: (hidden)")]
    [InlineData("echo pooler", "Output: (hidden)")]
    [InlineData("while :; do echo ready; sleep .1; done | grep -q ready", "succeeded.")]
    [InlineData("seq 200000", "199999 | 200000")]
    public async Task The_result_has_the_status_and_the_end_of_the_output(string command, string ending)
    {
        var result = await RunAsync(
            command,
            new() { MySQLTopologyPassword = "hunter2", PgBouncerAdmins = [new() { Password = "pooler" }] }
        );
        Assert.EndsWith(ending, result.Description);
        Assert.InRange(result.Description.Length, 0, 1100);
    }

    [Fact]
    public void A_missing_shell_fails_the_check()
    {
        var options = new Ham4DbOptions { RunProcessHooks = true };
        Assert.Empty(HookCatalog.Check(options));
        Assert.Single(HookCatalog.Check(options with { ProcessesShellCommand = "no-such-shell" }));
    }

    [Fact]
    public async Task The_timeout_kills_orphaned_children_too()
    {
        var result = await RunAsync("(sleep 100 & echo $!); sleep 100", new() { ProcessesTimeoutSeconds = 3 });

        Assert.False(result.IsSuccessful);
        Assert.Contains("was killed after 3 s", result.Description);
        var child = int.Parse(result.Description.Split(' ')[^1]);
        await DeliveryTests.UntilAsync(() => Task.FromResult(!Directory.Exists($"/proc/{child}/cwd")));
    }

    [Fact]
    public void Commands_are_read_verbatim_and_never_from_an_extra_file()
    {
        using var folder = new ConfigurationFolder();
        var loaded = folder.LoadText(
            """{"PreFailoverProcesses": ["echo ${ORC_FAILED_HOST}"], "PostFailoverProcesses": "cut -f1,2"}"""
        );
        Assert.Equal(["echo ${ORC_FAILED_HOST}"], loaded.Options.PreFailoverProcesses);
        Assert.Equal(["cut -f1,2"], loaded.Options.PostFailoverProcesses);

        var extra = folder.Write("extra.json", """{"RunProcessHooks": true, "PostTakeMasterProcesses": ["true"]}""");
        var options = new OptionsLoader(_ => null, folder.Working, folder.System).Load(furtherFile: extra).Options;
        Assert.False(options.RunProcessHooks);
        Assert.Empty(options.PostTakeMasterProcesses);
    }

    private static Task<HookResult> RunAsync(string command, Ham4DbOptions options)
    {
        var hook = Hooks.Event();
        return new HookShell(options, TimeProvider.System, NullLogger<HookShell>.Instance).RunAsync(
            new HookCommand("Test", 1, command.Replace("VALUE", "{failureClusterAlias}", StringComparison.Ordinal)),
            hook with
            {
                Fields = hook.Fields with { FailureClusterAlias = Alias },
            },
            TestContext.Current.CancellationToken
        );
    }
}
