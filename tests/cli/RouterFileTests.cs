using System.Net;
using Ham4Db.Cli.Commands.Setup;

namespace Ham4Db.Cli.Tests;

/// <summary>What <c>router add</c> reads of the files and packets of keepalived and PgBouncer, which others have written.</summary>
public sealed class RouterFileTests
{
    [Theory]
    [InlineData("10.0.0.100/24")]
    [InlineData("10.0.0.100:5000")]
    [InlineData("10.100")]
    [InlineData("10.0.0.010")]
    [InlineData("fd00::100")]
    [InlineData("shop.example.com")]
    public void A_virtual_IP_is_a_plain_IPv4_address(string text) =>
        Assert.Equal(ExitCodes.Usage, Assert.Throws<CliException>(() => VirtualIp.Parse(text)).ExitCode);

    [Fact]
    public void Clusters_share_an_address_and_are_read_back()
    {
        VirtualRoute[] routes =
        [
            new("blog", "haproxy.service", "10.0.0.100", "eth0", "10.0.0.11"),
            new("shop", "ham4db-pgbouncer@shop.service", "10.0.0.100", "eth0", "10.0.0.11"),
            new("wiki", "haproxy.service", "10.0.1.0", "eth1", "10.0.0.11"),
        ];

        var text = KeepalivedConfiguration.Write(routes, "/bin/systemctl");

        Assert.Equal(routes, KeepalivedConfiguration.RoutesIn(text.ReplaceLineEndings("\r\n")));
        Assert.Equal(
            ["virtual_router_id 100", "virtual_router_id 255"],
            text.Split('\n', StringSplitOptions.TrimEntries)
                .Where(line => line.StartsWith("virtual_router_id", StringComparison.Ordinal))
        );
        Assert.Equal(2, text.Split('\n').Count(line => line.StartsWith("vrrp_script", StringComparison.Ordinal)));
    }

    [Fact]
    public void Neighboring_routers_do_not_take_the_address_at_the_same_moment()
    {
        var priorities = Enumerable
            .Range(0, 256)
            .Select(last => KeepalivedConfiguration.PriorityOf(new([10, 0, 0, (byte)last])))
            .ToList();

        Assert.All(priorities, priority => Assert.InRange(priority, 1, 254));
        Assert.All(priorities.Zip(priorities.Skip(1), priorities.Skip(2)), three =>
            Assert.True(Math.Abs(three.First - three.Second) > 30 && Math.Abs(three.First - three.Third) > 30)
        );
    }

    [Theory]
    [InlineData("vrrp_instance own {\n}")]
    [InlineData("! own\r\nvrrp_instance own {\r\n}\r\n")]
    public void A_configuration_of_keepalived_only_gains_one_line(string own)
    {
        var merged = KeepalivedConfiguration.Including(own);

        Assert.Equal($"{own.TrimEnd()}\n\ninclude /etc/keepalived/ham4db.conf\n", merged);
        Assert.Equal(merged, KeepalivedConfiguration.Including(merged));
        Assert.True(KeepalivedConfiguration.HasOthers(merged));
        Assert.False(KeepalivedConfiguration.HasOthers(KeepalivedConfiguration.Including(main: null)));
    }

    [Fact]
    public void An_advertisement_is_read_and_no_part_of_one_fails()
    {
        var packet = Convert.FromHexString(
            "45c0002800010000ff7000000a00000be0000012" + "2164640100010000" + "0a000064" + "0000000000000000"
        );

        var heard = VrrpAdvertisement.Parse(packet)!;

        Assert.Equal((IPAddress.Parse("10.0.0.11"), 100), (heard.Sender, heard.Id));
        Assert.Equal([IPAddress.Parse("10.0.0.100")], heard.Addresses);
        Assert.All(Enumerable.Range(0, 32), length =>
            Assert.Empty(VrrpAdvertisement.Parse(packet[..length])?.Addresses ?? [])
        );
    }

    [Theory]
    [InlineData("[databases]\n;foodb =\n\n[users]\n[pgbouncer]\nlisten_port = 6432\n;%include other.ini\n", false)]
    [InlineData("[databases]\r\n  shop = host=db1\r\n[pgbouncer]\r\n", true)]
    [InlineData("[databases] ; ours\n* = host=db1\n", true)]
    [InlineData("[pgbouncer]\n%include databases.ini\n", true)]
    public void Only_a_PgBouncer_without_databases_gives_up_its_port(string text, bool isUsed) =>
        Assert.Equal(isUsed, PgBouncerConfiguration.HasDatabases(text));
}
