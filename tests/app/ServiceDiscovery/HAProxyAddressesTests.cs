using System.Net;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Functions.Tests.ServiceDiscovery;

/// <summary>When a manager gives HAProxy another address for a member.</summary>
public sealed class HAProxyAddressesTests
{
    [Theory]
    [InlineData("10.0.0.1", "10.0.0.9", "set server shop/db2 addr 10.0.0.9")]
    [InlineData("10.0.0.1", "10.0.0.2", "")]
    [InlineData("10.0.0.1", "127.0.1.1", "")]
    [InlineData("10.0.0.1", "fd00::2", "")]
    [InlineData("10.5.0.1", "10.5.0.2", "")]
    public void Only_a_changed_address_on_the_routers_network_is_followed(string first, string second, string expected)
    {
        HAProxyServer[] servers = [Listed("db1", "10.0.0.1"), Listed("db2", "10.0.0.2")];
        var members = servers.Select(server => server.Member!.Value).ToList();

        var commands = HAProxyAddresses.Follow(servers, members, name =>
            [IPAddress.Parse(name == "db1" ? first : second)]
        );

        Assert.Equal(expected, string.Join(';', commands));
    }

    private static HAProxyServer Listed(string name, string address) =>
        new("shop", name, address, name, 3306, AdminState: 0) { Member = new(DatabaseEngine.MySql, name, 3306) };
}
