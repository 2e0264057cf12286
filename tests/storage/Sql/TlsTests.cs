using Ham4Db.Engines.MySql.Tests.Support;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Storage.Tests.Sql;

/// <summary>Stores whose accounts must come encrypted and show a certificate.</summary>
public sealed class TlsTests : IDisposable
{
    private readonly TestCertificates _certificates = new();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [InlineData(ServerFlavor.MariaDb)]
    [InlineData(ServerFlavor.MySql)]
    public async Task MySql_and_MariaDb(ServerFlavor flavor)
    {
        var options = new TopologyOptions
        {
            Flavor = flavor,
            Layout = new([-1]),
            SemiSync = false,
            ExtraSettings = new Dictionary<int, IReadOnlyList<string>> { [0] = _certificates.ServerSettings },
        };
        await using var topology = await Topology.StartAsync(options, Ct);
        await topology.Primary.ExecuteAsync(MySqlStoreServer.Account + "; ALTER USER store@'%' REQUIRE X509", Ct);
        await CheckAsync(
            $"mysql://store:{Uri.EscapeDataString(StoreServer.AccountPassword)}@localhost:{topology.Primary.Port}/ham4db_x"
        );
    }

    [Fact]
    public async Task A_server_with_TLS_of_an_old_version_is_spoken_to_in_the_clear_unless_that_is_forbidden()
    {
        var options = new TopologyOptions
        {
            Flavor = ServerFlavor.MySql57,
            Layout = new([-1]),
            SemiSync = false,
            ExtraSettings = new Dictionary<int, IReadOnlyList<string>> { [0] = _certificates.ServerSettings },
        };
        if (options.WhyUnavailable is { } why)
        {
            Assert.Skip(why);
        }
        await using var topology = await Topology.StartAsync(options, Ct);
        await topology.Primary.ExecuteAsync(MySqlStoreServer.Account, Ct);
        var address =
            $"mysql://store:{Uri.EscapeDataString(StoreServer.AccountPassword)}@{topology.Primary.Host}:{topology.Primary.Port}/ham4db_x";
        await using var store = new SqlTableStore(StoreAddress.Parse(address));
        await store.WriteAsync("things", new(WriteKind.Insert, "p", "r", "1"), Ct);
        Assert.Contains(
            "check sslmode",
            Assert
                .Throws<StoreUnavailableException>(() => TableStoreFactory.Open(address + "?sslmode=require"))
                .Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task PostgreSql()
    {
        var folder = Path.GetDirectoryName(_certificates.Authority)!;
        await using var topology = await PostgreSqlTopology.StartAsync(
            new PostgreSqlTopologyOptions { Layout = new([-1]) },
            Ct
        );
        var node = topology.Primary;
        foreach (var file in (string[])["ca.pem", "server.pem", "server-key.pem"])
        {
            File.Copy(Path.Combine(folder, file), Path.Combine(node.DataFolder, file));
            topology.GiveToServers(Path.Combine(node.DataFolder, file));
        }

        await node.ExecuteAsync(PostgreSqlStoreServer.Account, Ct);
        await File.AppendAllTextAsync(
            Path.Combine(node.DataFolder, "postgresql.conf"),
            "ssl = on\nssl_ca_file = 'ca.pem'\nssl_cert_file = 'server.pem'\nssl_key_file = 'server-key.pem'\n",
            Ct
        );
        var rules = Path.Combine(node.DataFolder, "pg_hba.conf");
        await File.WriteAllTextAsync(
            rules,
            "hostssl all store 127.0.0.0/8 scram-sha-256 clientcert=verify-ca\nhost all store all reject\n"
                + await File.ReadAllTextAsync(rules, Ct),
            Ct
        );
        await node.RestartAsync(Ct);
        await CheckAsync(
            $"postgresql://store:{Uri.EscapeDataString(StoreServer.AccountPassword)}@localhost:{node.Port}/ham4db_x"
        );
    }

    private async Task CheckAsync(string address)
    {
        var client = $"sslcert={_certificates.ClientCertificate}&sslkey={_certificates.ClientKey}";
        await using (
            var store = new SqlTableStore(
                StoreAddress.Parse($"{address}?sslmode=verify-full&sslrootcert={_certificates.Authority}&{client}")
            )
        )
        {
            await store.WriteAsync("things", new(WriteKind.Insert, "p", "r", "1"), Ct);
        }
        Assert.Throws<StoreUnavailableException>(() => TableStoreFactory.Open($"{address}?sslmode=disable"));
        var stranger = Assert.Throws<StoreUnavailableException>(() =>
            TableStoreFactory.Open($"{address}?sslmode=verify-ca&sslrootcert={_certificates.OtherAuthority}&{client}")
        );
        Assert.Contains("check sslmode, sslrootcert", stranger.Message, StringComparison.Ordinal);
    }
}
