namespace Ham4Db.Packages.Tests;

/// <summary>The Ansible role, with local stand-ins that record the commands it runs.</summary>
public sealed class AnsibleTests : IAsyncLifetime
{
    private const string StandIn = """
        #!/bin/sh
        call="$HOST: ${HAM4DB_JOIN_TOKEN:+HAM4DB_JOIN_TOKEN=$HAM4DB_JOIN_TOKEN }${0##*/} $*"
        # Every user can read the command lines that lead from Ansible to here.
        pid=$$
        until grep -qa ansible-playbook "/proc/$pid/cmdline" || [ "$pid" -le 1 ]; do
          grep -a 'secret-[hm]' "/proc/$pid/cmdline"
          pid=$(sed -n 's/^PPid:\s*//p' "/proc/$pid/status")
        done >>"$CALLS.lines"
        case $call in
          *dpkg-query*) printf '%s installed\n' ham4db ham4db-agent haproxy pgbouncer keepalived mariadb-server mariadb-backup; exit ;;
          *"$REFUSED"*) echo "Refused: $* $HAM4DB_JOIN_TOKEN" >&2; exit 1 ;;
          *'token --json') echo '{"token": "secret-host", "manager": "m1:3000"}' ;;
          *'token --manager --json') echo '{"token": "secret-manager", "manager": "m1:3000"}' ;;
          *) ! grep -qxF "$call" "$CALLS" || echo 'It is already done.' ;;
        esac
        case $* in
          init* | storage*) echo 'Run: ham4db join --token secret-printed' ;;
        esac
        echo "$call" >>"$CALLS"
        """;

    private readonly TemporaryFolder _work = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await DebianPackages.NeedAsync("ansible-core");
        await File.WriteAllTextAsync($"{_work.Path}/ham4db", StandIn, Cancelled);
        await Bash.RunAsync(
            $"""
            cp -r packaging/ansible/. {_work.Path}
            cd {_work.Path}
            chmod +x ham4db
            ln -s ham4db ham4db-agent
            ln -s ham4db dpkg-query
            touch calls
            """
        );
        await File.AppendAllTextAsync($"{_work.Path}/playbook.yml", "  environment: '{{ stand_ins }}'\n", Cancelled);
        await File.WriteAllTextAsync(
            $"{_work.Path}/inventory",
            $$$"""
            [ham4db_managers]
            m1
            m2 ham4db_address=10.0.0.2
            [ham4db_databases]
            db2 ham4db_address=db2.example.com
            db1
            [ham4db_routers]
            lb1
            [all:vars]
            ham4db_cluster=shop
            ansible_connection=local
            ansible_become=false
            ansible_pipelining=true
            ansible_python_interpreter=/usr/bin/python3
            stand_ins={"PATH": "{{{_work.Path}}}:/usr/bin:/bin", "CALLS": "{{{_work.Path}}}/calls", "HOST": "{{ inventory_hostname }}", "REFUSED": "{{ refused }}"}
            """,
            Cancelled
        );
    }

    public ValueTask DisposeAsync()
    {
        _work.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task It_runs_the_commands_in_order_and_a_repetition_changes_nothing()
    {
        await Bash.RunAsync(
            $"ANSIBLE_HOME={_work.Path} ansible-playbook --syntax-check -i packaging/ansible/inventory.example.yml packaging/ansible/playbook.yml"
        );

        var first = await PlayAsync();
        Assert.True(first.Code == 0, first.Output + first.Errors);
        Assert.Equal(
            [
                "m1: ham4db init",
                "m1: ham4db token --json",
                "db2: HAM4DB_JOIN_TOKEN=secret-host ham4db-agent join m1:3000 --address db2.example.com",
                "db1: HAM4DB_JOIN_TOKEN=secret-host ham4db-agent join m1:3000",
                $"m1: ham4db create shop db2.example.com {await Bash.RunAsync("uname -n")}",
                "m1: ham4db token --json",
                "lb1: HAM4DB_JOIN_TOKEN=secret-host ham4db router add shop --haproxy --manager m1:3000",
                "m1: ham4db storage share shop",
                "m1: ham4db token --manager --json",
                "m2: HAM4DB_JOIN_TOKEN=secret-manager ham4db join m1:3000 --address 10.0.0.2",
                "m1: ham4db check shop",
            ],
            await File.ReadAllLinesAsync($"{_work.Path}/calls", Cancelled)
        );
        Assert.DoesNotContain("secret-", first.Output + first.Errors, StringComparison.Ordinal);
        Assert.Empty(await File.ReadAllTextAsync($"{_work.Path}/calls.lines", Cancelled));
        Assert.Contains("changed: [db1]", first.Output, StringComparison.Ordinal);

        var second = await PlayAsync();
        Assert.True(second.Code == 0, second.Output + second.Errors);
        Assert.DoesNotContain("changed: [", second.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_stops_every_host_and_is_shown_without_the_token()
    {
        var run = await PlayAsync("refused=router ham4db_router=pgbouncer ham4db_virtual_ip=10.0.0.100");

        Assert.NotEqual(0, run.Code);
        Assert.Contains(
            "Refused: router add shop --pgbouncer --manager m1:3000 --virtual-ip 10.0.0.100 TOKEN",
            run.Output,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("secret-", run.Output + run.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain(
            "storage",
            await File.ReadAllTextAsync($"{_work.Path}/calls", Cancelled),
            StringComparison.Ordinal
        );
    }

    // One fork keeps the hosts in order.
    private Task<ProgramRun> PlayAsync(string variables = "refused=nothing") =>
        ProgramRun.OfAsync(
            "ansible-playbook",
            [
                "-vvv",
                "--forks=1",
                $"--inventory={_work.Path}/inventory",
                $"--extra-vars={variables}",
                $"{_work.Path}/playbook.yml",
            ],
            new Dictionary<string, string?> { ["ANSIBLE_HOME"] = _work.Path, ["LC_ALL"] = "C.UTF-8" },
            TimeSpan.FromMinutes(10)
        );
}
