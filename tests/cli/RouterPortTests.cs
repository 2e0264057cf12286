using Ham4Db.Cli.Commands.Setup;

namespace Ham4Db.Cli.Tests;

/// <summary>HAProxy binds a port twice without an error, so <c>router add</c> must notice that one is in use.</summary>
public sealed class RouterPortTests
{
    [Theory]
    [InlineData("listen own\n  bind *:5000\n", 0, "binds port 5000. Free it, or add --port 5002")]
    [InlineData("frontend own\n  bind 10.0.0.1:80,:4990-5002 ssl\n", 0, "add --port 5004")]
    [InlineData("", 5001, "Another program listens on port 5001")]
    [InlineData("global\n  stats socket :9999\n", 0, "The managers need that port")]
    public void A_port_in_use_is_refused(string configuration, int listening, string reason)
    {
        var ports = new RouterPorts(configuration, new HashSet<int> { listening });

        var refusal = Assert.Throws<CliException>(() => ports.EnsureFree("shop", 5000));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_cluster_keeps_its_own_ports_and_shares_them_with_no_other(bool usesIPv6)
    {
        var configuration = HAProxyConfiguration.Merge(
            "# bind :6000\n",
            [new("shop", 6000, ["db1:3306"])],
            new(null, usesIPv6)
        );
        var ports = new RouterPorts(configuration, new HashSet<int> { 6000, 6001, 9999 });

        ports.EnsureFree("shop", 6000);

        Assert.Equal(6000, ports.Choose("shop", wanted: null));
        Assert.Equal(6002, ports.Choose("blog", wanted: null));
        Assert.Throws<CliException>(() => ports.EnsureFree("blog", 6001));
    }
}
