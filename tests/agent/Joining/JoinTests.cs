namespace Ham4Db.Agent.Tests.Joining;

/// <summary>Root runs <c>join</c> among the processes, directories and files of the database account.</summary>
public sealed class JoinTests
{
    private const string Joined = "The agent would start now.";
    private const string Units = "grep -r '' /etc/systemd/system/ham4db* 2>/dev/null || echo no units";

    [Theory, InlineData("mysql.service"), InlineData("own-db.service")]
    public async Task A_repeated_join_keeps_the_accounts_files(string unit)
    {
        var output = await new ScriptedHost().RunAsync(
            $"""
            mysql /system.slice/{unit}; join; cp /etc/ham4db/host/host.key /run/log; join
            cmp /etc/ham4db/host/host.key /run/log/host.key
            stat -c '%U:%G %a' /etc/ham4db/host/* | uniq -c
            stat -c '%n %U %a' /run/account.ham4db /etc/ham4db/agent.json
            {Units}
            """
        );

        Assert.Equal(3, output.Split(Joined).Length);
        Assert.Contains(" 5 daemon:daemon 600\n", output, StringComparison.Ordinal);
        Assert.Contains("account.ham4db daemon 700\n/etc/ham4db/agent.json root 640", output, StringComparison.Ordinal);
        Assert.Contains($"helper db1 {unit} /run/mysqld/mysqld.sock /etc/mysql/", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("host.key", "ln -s /etc/only-root/secret")]
    [InlineData("host.key", "ln /etc/only-root/secret")]
    [InlineData("host.key", "echo no key >")]
    [InlineData("ca.pem", "mkfifo")]
    [InlineData("host.pem", "ln -s /dev/zero")]
    public async Task A_file_that_the_account_cannot_use_is_replaced(string file, string trap)
    {
        var output = await new ScriptedHost().RunAsync(
            $"""
            mysql; join >/dev/null; cd /etc/ham4db/host; rm {file}; {trap} {file}
            ulimit -d 1000000; join --replace
            stat -c '%F of %U' {file} /etc/only-root/secret
            """
        );

        Assert.Contains(Joined, output, StringComparison.Ordinal);
        Assert.EndsWith("regular file of daemon\nregular file of root\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_link_in_place_of_the_work_directory_gives_nothing_away()
    {
        var output = await new ScriptedHost().RunAsync(
            "mysql; ln -s /etc/only-root /run/account.ham4db; join; stat -c 'owner: %U' /etc/only-root"
        );

        Assert.Contains("owner: root", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_program_is_taken_from_the_working_directory()
    {
        var output = await new ScriptedHost().RunAsync(
            """
            mysql; cd /run/account
            printf '#!/bin/sh\necho planted >>/run/log/server\n' | install /dev/stdin id
            PATH=.:$PATH join; cat /run/log/server
            """
        );

        Assert.DoesNotContain("planted", output, StringComparison.Ordinal);
        Assert.Contains(Joined, output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/system.slice/cron.service")]
    [InlineData("/user.slice/user-1.slice/user@1.service/app.slice/mysql.service")]
    public async Task A_process_that_only_calls_itself_a_server_gets_no_login(string group)
    {
        var output = await new ScriptedHost().RunAsync($"mysql {group}; join; cat /run/log/server; {Units}");

        Assert.DoesNotContain("\nlogin", output, StringComparison.Ordinal);
        Assert.Contains("no systemd unit of MySQL or MariaDB", output, StringComparison.Ordinal);
        Assert.Contains("no units", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("socket='/run/mysqld/a%n\"'; mysql", "socket")]
    [InlineData(
        """postmaster postgres $'/run/account/a"\n[Service]\nExecStartPre=+/run/account/own\n#'""",
        "data directory"
    )]
    public async Task A_path_that_a_unit_would_misread_is_refused(string server, string what)
    {
        var output = await new ScriptedHost().RunAsync($"{server}; join; {Units}");

        Assert.Contains("no units", output, StringComparison.Ordinal);
        Assert.Contains($"The path of the server's {what} ", output, StringComparison.Ordinal);
    }

    // systemd also ends a line at a carriage return.
    [Fact]
    public async Task A_variable_of_the_server_adds_no_line_to_a_unit()
    {
        var output = await new ScriptedHost().RunAsync(
            $@"postmaster gaussdb /run/account/data GAUSSHOME=/opt/gauss $'GPHOME=/opt\rUser=root\r#'; join; {Units}"
        );

        Assert.Contains("Environment=\"GAUSSHOME=/opt/gauss\"", output, StringComparison.Ordinal);
        Assert.DoesNotContain("User=root", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(":", Joined)]
    [InlineData("chmod 600 postmaster.pid", "server runs on this host")]
    [InlineData("rm postmaster.pid; mkfifo postmaster.pid", "postmaster.pid is not a plain file")]
    public async Task The_file_of_a_postmaster_is_read_as_its_account(string change, string expected)
    {
        var output = await new ScriptedHost().RunAsync(
            $"postmaster postgres '/run/account/own data'; cd '/run/account/own data'; {change}; join"
        );

        Assert.Contains(expected, output, StringComparison.Ordinal);
    }
}
