using Ham4Db.Core.Model;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Tests.Configuration;

namespace Ham4Db.Functions.Tests.ServiceDiscovery;

public sealed class RouterSettingTests
{
    [Theory]
    [InlineData("HAProxyAdmins", """[{"Address": "proxy"}]""", "allowed: host:port")]
    [InlineData("HAProxyAdmins", """[{"Address": null}]""", "is invalid at")]
    [InlineData("HAProxyAdmins", """[{"WriterBackend": "a;b", "Clusters": [null]}]""", "no valid WriterBackend")]
    [InlineData("HAProxyAdmins", """[{"WriterBackend": "a", "ReaderBackend": "a"}]""", "has a 2 times")]
    [InlineData("PgBouncerAdmins", """[{"Password": "planted", "ConfigFile": "/a.ini"}]""", "needs either")]
    [InlineData("PgBouncerAdmins", """[{"Databases": [null]}]""", "no valid Databases")]
    [InlineData("HAProxyAgentCheckAddress", "\"3001\"", "an IP address and a port")]
    public void What_is_wrong_is_named(string key, string value, string error)
    {
        using var folder = new ConfigurationFolder();
        var message = string.Join('\n', folder.ErrorsOf($$"""{"{{key}}": {{value}}}""").Select(note => note.Text));
        Assert.Contains(error, message, StringComparison.Ordinal);
        Assert.DoesNotContain("planted", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_cannot_be_replaced_is_an_obstacle()
    {
        using var folder = new ConfigurationFolder();
        var path = folder.Write("databases.ini", "shop = host=old");
        Assert.Null(DatabasesFile.FindObstacle(path, ["shop"]));

        // Permissions do not stop root, but a directory in the draft's place does.
        Directory.CreateDirectory($"{path}.{Environment.ProcessId}.new");
        Assert.Contains("cannot replace", DatabasesFile.FindObstacle(path, ["shop"]), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_host_and_port_of_the_named_databases_are_rewritten()
    {
        string[] rest = ["pay = host=old", ";shop = host=old", "[users]", "shop = pool_mode=session"];
        Assert.Equal(
            ["[databases]", "shop = host=new port=5433 password='a host=b' dbname=x", .. rest],
            DatabasesFile.Rewrite(
                ["[databases]", "shop = password='a host=b' host = old dbname=x", .. rest],
                ["shop"],
                new InstanceKey(DatabaseEngine.PostgreSql, "new", 5433)
            )
        );
    }
}
