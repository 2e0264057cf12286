using Ham4Db.Agent.Configuration;
using Microsoft.Extensions.Configuration;

namespace Ham4Db.Agent.Tests.Configuration;

public sealed class OptionsTests
{
    private static readonly Dictionary<string, string?> Good = new()
    {
        ["ListenAddress"] = "127.0.0.1",
        ["Database:DataFolder"] = "/var/lib/og/dn",
        ["Access:Token"] = "0123456789abcdef",
    };

    [Fact]
    public void What_is_needed_is_enough()
    {
        var options = Read([]);
        Assert.Equal(
            ("/var/lib/og/dn", "127.0.0.1", 15000),
            (options.Database.DataFolder, options.AdvertisedAddress, options.Port)
        );
    }

    [Theory]
    [InlineData("Port", "70000", "Port is '70000'; it must be a whole number from 0 to 65534")]
    [InlineData("Database:Engine", "oracle", "it must be one of: opengauss, postgresql")]
    [InlineData("Database:DataFolder", "dn", "full path")]
    [InlineData("Database:QueryTimeoutSeconds", "soon", "number of seconds")]
    [InlineData("Database:Engine", "postgresql", "Database:ManagerUser and Database:ReplicationUser are needed")]
    [InlineData("Database:KeepFiles", "../x", "without a path")]
    [InlineData("StateFolder", "/var/lib/og/dn/agent", "outside the data directory")]
    [InlineData("AdvertisedAddress", "0.0.0.0", "AdvertisedAddress is '0.0.0.0'")]
    [InlineData("AdvertisedAddress", "::", "AdvertisedAddress is '::'")]
    [InlineData("ListenAddress", "db1", "must be an IP address")]
    [InlineData("ListenAddress", "0.0.0.0", "in the clear")]
    [InlineData("Access:Token", "", "no manager could call")]
    [InlineData("Access:Token", "short", "at least 16")]
    [InlineData("Access:TokenFile", "/nowhere/token", "cannot be read")]
    [InlineData("Access:CertificateFile", "/nowhere/cert", "needed together")]
    [InlineData("Access:ClientNames", "manager", "needs Access:ClientAuthorityFile")]
    [InlineData("Original:Port", "15001", "each needs the next port")]
    [InlineData("Original:Port", "14000", "Original:AllowedAddresses is empty")]
    [InlineData("Server:Addresses", "manager:3000", "must be like https://host:3000")]
    [InlineData("Server:Adresses", "http://x", "Server:Adresses")]
    [InlineData("Fencing:Enabled", "maybe", "true or false")]
    [InlineData("Fencing:WatchdogDevice", "watchdog", "full path of a device")]
    [InlineData("Restart:Enabled", "true", "not supported for openGauss")]
    [InlineData("Database:RestoreCommand", "pgbackrest, restore", "needs {folder} in an argument")]
    [InlineData("Fencing:LeaseSeconds", "1", "Fencing:LeaseSeconds")]
    public void Each_error_names_the_key_and_what_is_allowed(string key, string value, string message) =>
        Assert.Contains(
            message,
            Assert.Throws<ConfigurationException>(() => Read(new() { [key] = value })).Message,
            StringComparison.Ordinal
        );

    [Theory]
    // 10 + 2 x 1 + 5 = 17 must be shorter than what the manager waits.
    [InlineData("17.1", null)]
    [InlineData("17", "otherwise there may be two primaries")]
    [InlineData("10", "otherwise there may be two primaries")]
    public void Self_fencing_must_be_done_before_the_manager_promotes(string promotesAfter, string? message)
    {
        var values = new Dictionary<string, string?>
        {
            ["Fencing:Enabled"] = "true",
            ["Fencing:AfterSeconds"] = "10",
            ["Fencing:IntervalSeconds"] = "1",
            ["Fencing:StopTimeoutSeconds"] = "5",
            ["Fencing:ServerPromotesAfterSeconds"] = promotesAfter,
            ["Server:Addresses"] = "http://127.0.0.1:3000",
            ["Server:IntervalSeconds"] = "2",
        };
        if (message is null)
        {
            Assert.Equal(17, Read(values).Fencing.Longest.TotalSeconds);
        }
        else
        {
            Assert.Contains(
                message,
                Assert.Throws<ConfigurationException>(() => Read(values)).Message,
                StringComparison.Ordinal
            );
        }
        values["Server:IntervalSeconds"] = "5";
        Assert.Contains(
            "one lost heartbeat",
            Assert.Throws<ConfigurationException>(() => Read(values)).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("mariadb", "", false)]
    [InlineData("mariadb", "/etc/ham4db/host", true)]
    [InlineData("opengauss", "/etc/ham4db/host", false)]
    public void Only_a_joined_host_restarts_its_server_by_default(string engine, string hostFolder, bool restarts) =>
        Assert.Equal(
            restarts,
            Read(new() { ["Database:Engine"] = engine, ["HostFolder"] = hostFolder }).Restart.Enabled
        );

    private static AgentOptions Read(Dictionary<string, string?> more) =>
        AgentOptionsReader.Read(
            new ConfigurationBuilder().AddInMemoryCollection(Good).AddInMemoryCollection(more).Build()
        );
}
