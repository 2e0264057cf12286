namespace Ham4Db.Production.Tests;

/// <summary>Debian's Patroni as its README sets it up, with etcd on m1 and Patroni's own sample for HAProxy on lb1.</summary>
internal sealed class Patroni(Lab lab, IReadOnlyList<string> servers)
{
    private const string Control = "patronictl -c /etc/patroni/17-main.yml";

    public async Task StartAsync(bool isSynchronous)
    {
        await Task.WhenAll(lab.Hosts.Select(host => lab.RunAsync(host, "systemctl disable --quiet --now nftables")));
        await lab.RunAsync(
            "m1",
            """
            printf 'ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379\nETCD_ADVERTISE_CLIENT_URLS=http://m1:2379\n' >>/etc/default/etcd
            systemctl start etcd
            """
        );
        foreach (var server in servers)
        {
            await lab.RunAsync(
                server,
                $"""
                pg_dropcluster --stop 17 main
                printf 'etcd3:\n  host: m1:2379\n' >/etc/patroni/dcs.yml
                sed -i -e '/all  *all  *@NETWORK@/s/^#//' -e 's/^#\( *synchronous_mode:\).*/\1 {isSynchronous}/' /etc/patroni/config.yml.in
                pg_createconfig_patroni --hostip=10.0.0.{Lab.Numbers[server]} --network=10.0.0.0/24 17 main
                systemctl enable --quiet --now patroni@17-main
                """
            );
            await lab.UntilAsync("db1", "curl -fs http://db1:8008/primary");
        }

        await UntilStreamingAsync();
        await lab.RunAsync(
            "db1",
            $"""cd /; runuser -u postgres -- psql -q -c "CREATE ROLE shop LOGIN PASSWORD '{ByHand.Password}'" -c 'CREATE DATABASE shop OWNER shop'"""
        );
        await lab.RunAsync(
            "lb1",
            @"printf '\nlisten patroni\n  mode tcp\n  bind *:5000\n  option httpchk\n  # servers\n' >>/etc/haproxy/haproxy.cfg"
        );
        await RouteByChecksAsync();
    }

    /// <summary>Lets the listener of the applications forward to one address, without checks.</summary>
    public Task RouteToAsync(string address) => RouteAsync([$"old-fixed {address}"]);

    public async Task ResumeAsync(string primary)
    {
        await lab.UntilAsync("db1", $"{Control} list | grep '{primary} .*Leader'");
        await UntilStreamingAsync();
        await lab.RunAsync("db1", $"{Control} resume --wait");
        await RouteByChecksAsync();
    }

    public async Task SwitchOverAsync(string primary)
    {
        await lab.UntilAsync("db1", $"{Control} switchover --leader {primary} --force | grep Successfully");
        await lab.UntilAsync("db1", $"curl -fs http://{primary}:8008/replica");
        await UntilStreamingAsync();
    }

    public Task<string> FindPrimaryAsync() =>
        lab.RunAsync("db1", $"{Control} list --format tsv | grep -w Leader | cut -f2");

    public Task UntilStreamingAsync() => lab.UntilAsync("db1", $"[ $({Control} list | grep -c streaming) = 2 ]");

    private async Task RouteByChecksAsync()
    {
        await RouteAsync(
            servers.Select(server => $"old-{server} {server}:5432 check port 8008 inter 1s fall 2 rise 1")
        );

        // Every server counts as up until its first check.
        await Task.Delay(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
    }

    private Task<string> RouteAsync(IEnumerable<string> targets) =>
        lab.RunAsync(
            "lb1",
            $"""
            sed -i -e '/^  server old-/d' -e 's/^  # servers$/&{string.Concat(
                targets.Select(target => $@"\n  server {target}")
            )}/' /etc/haproxy/haproxy.cfg
            systemctl reload haproxy
            """
        );
}
