using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Tests.Joining;

/// <summary>The database account can ask for an update, but only root says what that is. The production test runs real ones.</summary>
public sealed class HostUpdateTests
{
    private const string Prepare = """
        printf '#!/bin/sh\n' | install -m 700 /dev/stdin /etc/ham4db/update
        program systemd-run
        program systemctl inactive
        """;

    [Theory]
    [InlineData("true", "is running")]
    [InlineData("rm /etc/ham4db/update", "There is no")]
    [InlineData("chown daemon /etc/ham4db/update", "only root may")]
    [InlineData("chown daemon /etc/ham4db", "only root may")]
    [InlineData("chmod o+w /etc/ham4db/update", "only root may")]
    [InlineData("chmod g+w /etc/ham4db", "only root may")]
    [InlineData("mv /etc/ham4db/update /run/account; ln -s /run/account/update /etc/ham4db", "must be no link")]
    [InlineData("chmod u-x /etc/ham4db/update", "not executable")]
    [InlineData("program systemctl '$([ $5 = mysql.service ] && echo active || echo inactive)'", "server is down")]
    public async Task Only_roots_own_file_runs_and_only_while_the_server_is_down(string change, string answer)
    {
        var output = await RunAsync("1", change);

        Assert.Contains(answer, output, StringComparison.Ordinal);
        Assert.Equal(change == "true", output.Contains("systemd-run", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("")]
    [InlineData("1; reboot")]
    [InlineData("$HOME")]
    public async Task An_ID_that_is_no_plain_word_runs_nothing(string id)
    {
        var output = await RunAsync(id, "true");

        Assert.Contains("letters, digits", output, StringComparison.Ordinal);
        Assert.DoesNotContain("systemd-run", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_update_that_a_power_failure_has_interrupted_is_reported_and_not_repeated()
    {
        var output = await RunAsync("1", "mkdir /var/lib/ham4db-update; echo 1 >/var/lib/ham4db-update/begun");

        Assert.Contains("was interrupted", output, StringComparison.Ordinal);
        Assert.DoesNotContain("systemd-run", output, StringComparison.Ordinal);
    }

    private static Task<string> RunAsync(string id, string change) =>
        new ScriptedHost
        {
            Request = new() { Step = SetupStep.SetupUpdateHost, UpdateId = id },
        }.RunAsync($"{Prepare}\n{change}; helper; cat /run/log/programs 2>/dev/null || true");
}
