using Ham4Db.Packages.Tests;

namespace Ham4Db.Production.Tests;

/// <summary>The Ansible role on real hosts.</summary>
public sealed class AnsibleTests(Supplies supplies)
{
    [LongFact]
    public async Task The_role_gives_a_protected_cluster_and_a_repetition_changes_nothing()
    {
        await DebianPackages.NeedAsync("ansible-core");
        using var work = new TemporaryFolder();
        await using var lab = new Lab(supplies, "mariadb") { HasEveryRole = true };
        await lab.AddAsync(["db1", "db2", "db3"]);
        await WriteInventoryAsync(lab, work.Path);

        var first = await PlayAsync(work.Path);
        var second = await PlayAsync(work.Path);

        Assert.Contains("changed: [db2]", first, StringComparison.Ordinal);
        Assert.DoesNotContain("changed: [", second, StringComparison.Ordinal);
        Assert.EndsWith("Protected.", await lab.RunAsync("db2", "ham4db check shop"), StringComparison.Ordinal);
        await lab.RunAsync("db1", $"ip address | grep {Manual.VirtualIp}");
    }

    // The hosts run no sshd, so a script takes the place of ssh. Its last two arguments are the host and the command.
    private static async Task WriteInventoryAsync(Lab lab, string folder)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync(
            $"{folder}/ssh",
            $$"""
            #!/bin/bash
            exec {{string.Join(' ', lab.Command)}} run "${@: -2}"
            """,
            cancellationToken
        );
        await ProgramRun.OfAsync("chmod", ["+x", $"{folder}/ssh"]);
        await File.WriteAllTextAsync(
            $"{folder}/inventory",
            $"""
            [ham4db_managers]
            db[1:3]
            [ham4db_databases]
            db[1:3]
            [ham4db_routers]
            db[1:3]
            [all:vars]
            ham4db_cluster=shop
            ham4db_virtual_ip={Manual.VirtualIp}
            ansible_ssh_executable={folder}/ssh
            ansible_become=false
            ansible_pipelining=true
            ansible_python_interpreter=/usr/bin/python3
            """,
            cancellationToken
        );
    }

    private static async Task<string> PlayAsync(string folder)
    {
        var run = await ProgramRun.OfAsync(
            "ansible-playbook",
            [$"--inventory={folder}/inventory", Repository.Path("packaging", "ansible", "playbook.yml")],
            new Dictionary<string, string?> { ["ANSIBLE_HOME"] = folder, ["LC_ALL"] = "C.UTF-8" },
            TimeSpan.FromMinutes(15)
        );
        Assert.True(run.Code == 0, run.Output + run.Errors);
        return run.Output;
    }
}
