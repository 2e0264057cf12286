namespace Ham4Db.Production.Tests;

/// <summary>The production guide's three hosts, each with a server, a manager and a router.</summary>
internal sealed class Trio : IAsyncDisposable
{
    private Trio(Supplies supplies, string engine, string router)
    {
        Lab = new(supplies, engine) { HasEveryRole = true };
        Shop = new(Lab) { Router = router };
    }

    public Lab Lab { get; }

    public Shop Shop { get; }

    /// <summary>The guide's command that makes a host a router.</summary>
    public string RouterCommand =>
        Manual
            .ThreeHosts.First(line => line.Command.Contains("router add", StringComparison.Ordinal))
            .Command.Replace("--haproxy", $"--{Shop.Router}", StringComparison.Ordinal);

    public static async Task<Trio> SetUpAsync(Supplies supplies, string engine, string router = "haproxy")
    {
        var trio = new Trio(supplies, engine, router);
        try
        {
            await trio.Lab.AddAsync(trio.Shop.Servers);

            // Debian starts it at the installation.
            foreach (var host in router == "pgbouncer" ? trio.Shop.Servers : [])
            {
                await trio.Lab.RunAsync(host, "systemctl enable --quiet --now pgbouncer");
            }

            await trio.Shop.FollowManualAsync();
            return trio;
        }
        catch
        {
            await trio.DisposeAsync();
            throw;
        }
    }

    /// <summary>The only host that has the virtual IP.</summary>
    public async Task<string> FindHolderAsync()
    {
        var shown = await Task.WhenAll(
            Lab.Hosts.Select(host => Lab.RunAsync(host, $"ip -brief address show to {Manual.VirtualIp}"))
        );
        return Assert.Single(Lab.Hosts.Where((_, index) => shown[index].Length > 0));
    }

    /// <summary>Waits until a manager on another host than the primary's monitors the cluster.</summary>
    public async Task UntilMonitoredFromElsewhereAsync()
    {
        var primary = await Shop.FindPrimaryAsync();
        await Lab.UntilAsync(primary, "ham4db managers | grep '1 cluster' | grep -v //$HOSTNAME:");
    }

    /// <summary>Each failover that nobody has reviewed makes the next one wait twice as long.</summary>
    public Task AcknowledgeAsync() => Lab.UntilAsync(Lab.Manager, "ham4db ack shop --comment seen");

    public async ValueTask DisposeAsync()
    {
        Shop.Dispose();
        await Lab.DisposeAsync();
    }
}
