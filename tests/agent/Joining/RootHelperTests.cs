using Ham4Db.Agent.Joining;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Tests.Joining;

/// <summary>The database account controls the helper's requests, the server's socket and everything that answers there.</summary>
public sealed class RootHelperTests
{
    private const string Results = "cat /run/log/server; cat /etc/mysql/conf.d/* 2>/dev/null || echo no option file";

    public static TheoryData<string, string> Answers =>
        new()
        {
            { "port", "3306\n[client]\nplugin_dir = /run/account" },
            { "log_bin_basename", "/logs/bin --datadir=/etc" },
            // The server's programs read a line in pieces of 4 KB, and take each piece for a line.
            { "log_bin_basename", "/logs/" + new string('a', 4096) },
            { "version", "none" },
        };

    [Fact]
    public async Task It_configures_the_server_of_its_unit_with_roots_password()
    {
        var output = await new ScriptedHost().RunAsync($"mysql; helper; {Results}");

        Assert.Contains("login with a password", output, StringComparison.Ordinal);
        Assert.Contains("\nreport_port = 3306\n", output, StringComparison.Ordinal);
        Assert.Contains("\nlog_bin = own-bin\n", output, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Answers))]
    public async Task An_answer_that_is_not_a_plain_value_reaches_no_option_file(string variable, string value)
    {
        var output = await new ScriptedHost { Variables = { [variable] = value } }.RunAsync(
            $"mysql; helper; {Results}"
        );

        Assert.Contains("no option file", output, StringComparison.Ordinal);
        Assert.Contains(
            $"The server's {variable.Replace("_basename", "", StringComparison.Ordinal)} ",
            output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Only_plain_values_of_known_settings_are_inherited()
    {
        var requested = new SharedSettings
        {
            Inherited =
            {
                ["max_connections"] = "300",
                ["sql_mode"] = new string('a', 4096),
                ["time_zone"] = "UTC\"\n[client]",
                ["user"] = "root",
            },
        };

        var file = OptionLines.Write("Inherited.", MySqlDefaults.Inheritable(requested.Inherited));

        Assert.EndsWith("\n[mysqld]\nloose_max_connections = \"300\"\n", file, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_validation_plugin_that_refuses_hashes_is_explained()
    {
        var host = new ScriptedHost
        {
            Request = new()
            {
                Step = SetupStep.SetupAddDatabase,
                Database = "shop",
                Owner = new() { User = "shop", Password = "password" },
            },
            Variables =
            {
                ["read_only"] = "OFF",
                ["refusal"] =
                    "The MariaDB server is running with the --strict-password-validation option so it cannot execute this statement",
            },
        };

        Assert.Contains(
            "strict_password_validation = OFF",
            await host.RunAsync("mysql; helper"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_server_cannot_request_a_file()
    {
        var host = new ScriptedHost { Variables = { ["requested_file"] = "/etc/only-root/secret" } };

        Assert.Contains("no option file", await host.RunAsync($"mysql; helper; {Results}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/system.slice/ham4db-agent.service")]
    [InlineData("/user.slice/user-1.slice/session-1.scope")]
    [InlineData("/user.slice/user-1.slice/user@1.service/app.slice/mysql.service")]
    public async Task Another_process_on_the_socket_gets_no_login(string group)
    {
        var output = await new ScriptedHost().RunAsync($"mysql {group}; helper; {Results}");

        Assert.DoesNotContain("\nlogin", output, StringComparison.Ordinal);
        Assert.Contains("does not belong to mysql.service", output, StringComparison.Ordinal);
    }

    [Theory, InlineData("mysqld.sock", true), InlineData("other.sock", false)]
    public async Task Systemd_gets_a_login_only_on_the_servers_own_socket(string listened, bool isAccepted)
    {
        var output = await new ScriptedHost().RunAsync(
            $$"""
            { listening; [ -e $socket ] || ln -s other.sock $socket; helper; {{Results}}; kill 1; } &
            exec perl /run/test/server.pl /run/mysqld/{{listened}}
            """
        );

        Assert.Equal(isAccepted, output.Contains("\nlogin", StringComparison.Ordinal));
    }

    // A failed restart puts the former content back, for everyone to read.
    [Theory]
    [InlineData("ln -s /etc/only-root/secret $options")]
    [InlineData("ln /etc/only-root/secret $options")]
    [InlineData("mkfifo $options")]
    public async Task An_option_file_that_stands_for_something_else_is_not_read(string trap)
    {
        var host = new ScriptedHost
        {
            Request = new() { Step = SetupStep.SetupConfigure, Restarts = true },
        };

        var output = await host.RunAsync(
            $$"""
            chown daemon /etc/mysql/conf.d; {{trap}}
            mysql; helper
            [ -p $options ] || "${account[@]}" cat $options 2>&1 || true
            """
        );

        Assert.Contains("zz-ham4db.cnf is not a plain file", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(@"printf '\3\377\377\377'")]
    [InlineData(@"printf '\205\200\200\1\112\200\200\200\1'; head -c 2097152 /dev/zero")]
    public async Task A_damaged_or_oversized_request_is_refused(string request)
    {
        var output = await new ScriptedHost().RunAsync($"({request}) >/run/test/request; mysql; helper; {Results}");

        Assert.Contains("The request is damaged or too large", output, StringComparison.Ordinal);
        Assert.DoesNotContain("\nlogin", output, StringComparison.Ordinal);
    }
}
