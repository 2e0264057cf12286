namespace Ham4Db.Agent.Tests.Joining;

/// <summary>Runs <c>join</c> on imitations of the hosts of Ubuntu and the RHEL family. No policy is really enforced.</summary>
public sealed class DistributionTests
{
    private const string Joined = "The agent would start now.";
    private const string Unchanged = "[ -e /etc/ham4db/agent.json ] || echo nothing was installed";

    [Fact]
    public async Task An_option_file_without_an_included_directory_gets_two_once()
    {
        var output = await new ScriptedHost().RunAsync(
            """
            rm -r /etc/mysql; mkdir /etc/my.cnf.d; printf '[mysqld]\nport = 3306\n' >/etc/my.cnf
            mysql; join; join
            grep -h helper /etc/systemd/system/ham4db*.service /etc/systemd/system/ham4db*/* || true
            cat /etc/my.cnf
            """
        );

        Assert.Contains(Joined, output, StringComparison.Ordinal);
        Assert.Contains("/etc/my.cnf.d/ham4db.d/zz-ham4db.cnf", output, StringComparison.Ordinal);
        Assert.EndsWith(
            "\n!includedir /etc/my.cnf.d/ham4db-defaults.d\n[mysqld]\nport = 3306\n\n!includedir /etc/my.cnf.d/ham4db.d\n",
            output,
            StringComparison.Ordinal
        );
        Assert.Equal(3, output.Split("!includedir").Length);
    }

    [Fact]
    public async Task An_AppArmor_profile_gets_local_rules_and_keeps_the_operators()
    {
        var output = await new ScriptedHost().RunAsync(
            """
            mkdir -p /etc/apparmor.d/local; cd /etc/apparmor.d
            echo '/usr/sbin/mysqld { #include <local/usr.sbin.mysqld> }' >usr.sbin.mysqld
            echo '/srv/own r,' >local/usr.sbin.mysqld
            program apparmor_parser; mysql; confined /usr/sbin/mysqld; join; join
            cat local/usr.sbin.mysqld /run/log/programs
            """
        );

        Assert.Contains("/srv/own r,\n", output, StringComparison.Ordinal);
        Assert.Equal(2, output.Split("/etc/ham4db/host/host.key r,").Length);
        Assert.Contains("apparmor_parser --replace /etc/apparmor.d/usr.sbin.mysqld", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_profile_that_cannot_be_extended_is_named_before_any_change()
    {
        var output = await new ScriptedHost().RunAsync($"mysql; confined own-profile; join; {Unchanged}");

        Assert.Contains("The AppArmor profile own-profile", output, StringComparison.Ordinal);
        Assert.Contains("nothing was installed", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SELinux_gets_a_label_for_copies_or_the_missing_package_is_named()
    {
        var output = await new ScriptedHost().RunAsync(
            $"""
            program getenforce Enforcing; mysql; join; {Unchanged}
            program semanage; program restorecon; join; cat /run/log/programs
            """
        );

        Assert.Contains("Install policycoreutils-python-utils", output, StringComparison.Ordinal);
        Assert.Contains("nothing was installed", output, StringComparison.Ordinal);
        Assert.Contains("--type mysqld_db_t /run/account.ham4db(/.*)?", output, StringComparison.Ordinal);
        Assert.Contains("restorecon /run/account.ham4db", output, StringComparison.Ordinal);
    }
}
