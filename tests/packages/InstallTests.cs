using Ham4Db.Topologies;

namespace Ham4Db.Packages.Tests;

/// <summary>The life of the packages on a machine that has nothing else.</summary>
public sealed class InstallTests(BuiltPackages packages)
{
    private const string Files =
        "find /etc /usr /var/lib /var/cache -name '*ham4db*' -prune -printf '%p\\n' | grep -v ^/var/lib/dpkg | sort";
    private const string Rights = "cd /etc/ham4db; stat -c '%n %a %U:%G' * /var/lib/ham4db";
    private const string SecretsAreHidden =
        "agent.json 640 root:ham4db-agent\nham4db.conf.json 640 root:ham4db\nham4db.env 600 root:root\n/var/lib/ham4db 700 ham4db:ham4db";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_upgrade_on_a_processor_that_is_too_old_keeps_the_installed_version()
    {
        using var debian = new EmptyDebian();
        await debian.UnpackAsync(packages);
        await debian.RunAsync("dpkg -i /older/*.deb");

        // Outside RunAsync, its /proc is an ordinary directory.
        var output = await Bash.RunAsync(
            $$"""
            cd {{debian.Root}}
            echo 'flags : fpu sse sse2 pni cx16' >proc/cpuinfo
            chroot . dpkg -i new/ham4db_*_$(dpkg --print-architecture).deb 2>&1 || echo refused
            test -e usr/lib/ham4db/gone
            chroot . dpkg-query --show --showformat='${Status}' ham4db
            """
        );

        Assert.Contains("needs an x86-64-v2 processor, and this one lacks popcnt", output, StringComparison.Ordinal);
        Assert.EndsWith("refused\ninstall ok installed", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_deb_is_installed_and_upgraded_replaces_a_dead_primary_and_is_purged()
    {
        await using var servers = await Topology.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            Cancelled
        );
        using var debian = new EmptyDebian();
        await debian.UnpackAsync(packages);
        await debian.RunAsync("dpkg -i /older/*.deb /new/ham4db-agent_*_$(dpkg --print-architecture).deb");
        Assert.Equal(SecretsAreHidden, await debian.RunAsync(Rights));

        var (address, preferred, other) = ($"127.0.0.1:{FreePorts.Choose()}", servers.Servers[2], servers.Servers[1]);
        var ham4db = $"HAM4DB_API=http://{address} ham4db";
        var edited = await debian.RunAsync(
            $"""
            cd /etc/ham4db
            sed -i 's/127.0.0.1:3000/{address}/; s/db-1.example.com:3306/127.0.0.1:{servers.Primary.Port}/; s,10.20.0.0/16,127.0.0.1,; s/"replication"/"{servers.ReplicationUser}"/' ham4db.conf.json
            sed -i "/TOPOLOGY/s/''/'{servers.ManagerPassword}'/; /REPLICATION/s/''/'{servers.ReplicationPassword}'/" ham4db.env
            cat *
            """
        );
        await debian.StartServiceAsync();
        await debian.UntilAsync(
            $"{ham4db} -c register-candidate -i 127.0.0.1:{preferred.Port} --promotion-rule prefer && {ham4db} -c tag -i 127.0.0.1:{other.Port} --tag rack=seven"
        );

        await debian.RunAsync("dpkg -i /new/ham4db_*_$(dpkg --print-architecture).deb; test ! -e /usr/lib/ham4db/gone");
        Assert.Equal(edited, await debian.RunAsync("cat /etc/ham4db/*"));
        await debian.StartServiceAsync();
        await debian.UntilAsync($"{ham4db} -c tags -i 127.0.0.1:{other.Port} | grep rack=seven");
        using var http = new HttpClient();
        Assert.Contains(
            "<script type=\"module\"",
            await http.GetStringAsync($"http://{address}/", Cancelled),
            StringComparison.Ordinal
        );

        servers.Primary.Kill();
        await debian.UntilAsync($"{ham4db} recoveries --json | grep -w succeeded");
        debian.StopService();

        await debian.RunAsync("dpkg --remove ham4db ham4db-agent; test -s /var/lib/ham4db/fleet.db");
        Assert.Equal("/etc/ham4db\n/var/lib/ham4db", await debian.RunAsync(Files));
        await debian.RunAsync("dpkg --purge ham4db ham4db-agent");
        Assert.Equal("", await debian.RunAsync($"{Files}; sed -n /ham4db/p /etc/passwd /etc/group"));
        Assert.Equal(
            "writable",
            await preferred.QueryAsync<string>("SELECT IF(@@global.read_only, 'read-only', 'writable')", Cancelled)
        );
        var source = Assert.Single(await other.QueryRowsAsync("SHOW SLAVE STATUS", Cancelled));
        Assert.Equal(($"{preferred.Port}", "Yes"), (source["Master_Port"], source["Slave_IO_Running"]));
    }

    // rpm knows nothing of the libraries that dpkg has installed, so that dependencies are not checked.
    [Fact]
    public async Task The_rpm_is_installed_upgraded_and_erased_and_keeps_the_configuration()
    {
        using var debian = new EmptyDebian();
        await debian.UnpackAsync(packages);
        var rpm = $"rpm --root {debian.Root} --dbpath /var/lib/rpm --nodeps";
        await Bash.RunAsync($"{rpm} --install {packages.Older}/*.rpm");
        var edited = await debian.RunAsync("echo '// mine' >>/etc/ham4db/ham4db.conf.json; cat /etc/ham4db/ham4db.*");

        await Bash.RunAsync($"{rpm} --upgrade {packages.Folder}/*.$(uname -m).rpm; {rpm} --verify ham4db ham4db-agent");
        Assert.Equal(SecretsAreHidden, await debian.RunAsync(Rights));
        await debian.RunAsync(
            "test ! -e /usr/lib/ham4db/gone; HAM4DB_TOPOLOGY_PASSWORD=a HAM4DB_REPLICATION_PASSWORD=b ham4db configuration --check /etc/ham4db/ham4db.conf.json"
        );
        Assert.Contains(
            "Run 'ham4db-agent join'",
            await debian.RunAsync("! ham4db-agent --check 2>&1"),
            StringComparison.Ordinal
        );
        Assert.Equal(
            "switchover",
            await debian.RunAsync(
                """. /usr/share/bash-completion/completions/ham4db; COMP_LINE='ham4db switc' COMP_POINT=12 COMP_WORDS=(ham4db switc) COMP_CWORD=1; _ham4db; echo "${COMPREPLY[@]}" """
            )
        );
        Assert.Contains(
            "switchover",
            await debian.RunAsync("zcat /usr/share/man/man1/ham4db.1.gz"),
            StringComparison.Ordinal
        );

        await Bash.RunAsync($"{rpm} --erase ham4db ham4db-agent");
        Assert.Equal("/etc/ham4db\n/var/lib/ham4db", await debian.RunAsync(Files));
        Assert.Equal(edited, await debian.RunAsync("cat /etc/ham4db/ham4db.*"));
    }

    // The agent is trimmed: only a run shows that nothing is missing. The demo fails where a row is lost.
    [Fact]
    public async Task Service_and_agent_of_the_tarballs_make_a_failover_together()
    {
        var said = await Bash.RunAsync(
            $"PATH={packages.Trees}/ham4db/usr/bin:{packages.Trees}/ham4db-agent/usr/bin:$PATH ham4db demo --engine opengauss --once --listen 127.0.0.1:0"
        );
        Assert.Contains("promoted", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_demo_runs_without_the_agent_and_says_that_its_cluster_is_not_protected()
    {
        var said = await Bash.RunAsync($"{packages.Trees}/ham4db/usr/bin/ham4db demo --once --listen 127.0.0.1:0");
        Assert.Contains("not protected, because ham4db-agent is not installed", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_tool_is_installed_from_the_folder_and_serves()
    {
        using var home = new TemporaryFolder();
        var address = $"127.0.0.1:{FreePorts.Choose()}";
        var clusters = await Bash.RunAsync(
            $"""
            cd {home.Path}
            NUGET_PACKAGES=$PWD/cache dotnet tool install Ham4Db --source {packages.Folder} --tool-path . >&2
            ./ham4db up --data data --listen {address} >&2 &
            trap 'kill $!; wait' EXIT
            until ./ham4db clusters --json --api http://{address}; do [ $SECONDS -lt 120 ]; sleep 0.5; done
            """
        );
        Assert.Equal("[]", clusters);
    }
}
