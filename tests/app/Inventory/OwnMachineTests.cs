using System.Net;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Inventory;

/// <summary>An instance of this machine is the same one by each of its names; one that only might be is not.</summary>
public sealed class OwnMachineTests
{
    private const int Port = 3306;
    private const string Everywhere = "0.0.0.0";

    private static readonly string Machine = Dns.GetHostName().Split('.')[0];

    [Theory]
    [InlineData("localhost", "127.0.0.1", "127.0.0.1", true)]
    [InlineData("127.0.0.1", "localhost", "127.0.0.1", true)]
    [InlineData("{machine}", "127.0.0.1", Everywhere, true)]
    [InlineData("127.0.0.1", "{machine}", Everywhere, true)]
    [InlineData("{machine}.example.com", "127.0.0.1", "::", true)]
    // Two servers may each have an address of their own.
    [InlineData("{machine}", "127.0.0.1", "127.0.0.1", false)]
    [InlineData("127.0.0.2", "127.0.0.1", "127.0.0.1", false)]
    [InlineData("127.0.0.2", "127.0.0.1", "", false)]
    [InlineData("{machine}", "192.0.2.7", Everywhere, false)]
    [InlineData("db1.example.com", "127.0.0.1", Everywhere, false)]
    [InlineData("127.0.0.1", "db1.example.com", Everywhere, false)]
    public async Task One_that_surely_is_the_same_is_found(string known, string asked, string listensOn, bool isFound)
    {
        var names = new FakeNameService
        {
            Addresses =
            {
                ["localhost"] = ["::1", "127.0.0.1"],
                [Machine] = ["127.0.1.1"],
                [Machine + ".example.com"] = ["127.0.1.1"],
                ["db1.example.com"] = ["127.0.0.1"],
            },
        };
        IPEndPoint[] listeners =
        [
            new(IPAddress.Loopback, Port + 1),
            .. listensOn.Length > 0 ? [new IPEndPoint(IPAddress.Parse(listensOn), Port)] : Array.Empty<IPEndPoint>(),
        ];
        var found = await new OwnMachine(names, () => listeners).FindAsync(
            Key(asked),
            [Key(known)],
            ApiHost.Cancellation
        );
        Assert.Equal(isFound ? Key(known) : null, found);
    }

    [Fact]
    public async Task Names_of_other_machines_are_not_asked_for()
    {
        var names = new FakeNameService();
        await new OwnMachine(names).FindAsync(Key("db1.example.com"), [Key("127.0.0.1")], ApiHost.Cancellation);
        await new OwnMachine(names).FindAsync(Key("127.0.0.1"), [Key("db1.example.com")], ApiHost.Cancellation);
        Assert.Equal(0, names.Asked);
    }

    [Fact]
    public async Task Each_path_takes_an_instance_by_another_address_of_its_own()
    {
        await using var host = await ApiHost.StartAsync();
        var server = host.Fleet[host.Fleet.AddCluster("db", replicas: 0)[0]];
        host.Fleet.AddAddress(server, Key("localhost"));
        _ = (await host.GetAsync("/api/discover/localhost/3306")).Ok;
        await host.ProbeAsync();

        Assert.Equal(
            "localhost:3306",
            (await host.GetAsync("/api/instance/127.0.0.1/3306")).Raw.GetProperty("Key").Key()
        );
        Assert.Equal(HttpStatusCode.OK, (await host.GetAsync("/api/v2/instances/127.0.0.1:3306")).Status);
        Assert.Equal(
            "localhost:3306",
            (await host.GetAsync("/api/cluster-info/127.0.0.1:3306")).Raw.GetProperty("ClusterName").GetString()
        );
        _ = (await host.GetAsync("/api/begin-downtime/127.0.0.1/3306/me/disk/1h")).Ok;
        _ = (await host.GetAsync("/api/discover/127.0.0.1/3306")).Ok;
        Assert.Equal(["localhost:3306"], await host.KnownAsync());
        Assert.Contains(
            "not known",
            (await host.GetAsync("/api/instance/127.0.0.1/3307")).Message,
            StringComparison.Ordinal
        );
        _ = (await host.GetAsync("/api/forget/127.0.0.1/3306")).Ok;
        Assert.Empty(await host.KnownAsync());
    }

    private static InstanceKey Key(string host) =>
        new(DatabaseEngine.MySql, host.Replace("{machine}", Machine, StringComparison.Ordinal), Port);
}
