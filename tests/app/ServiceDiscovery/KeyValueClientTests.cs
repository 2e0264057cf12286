using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Configuration;
using Ham4Db.Topologies;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ham4Db.Functions.Tests.ServiceDiscovery;

/// <summary>ZooKeeper's protocol, and mutual TLS with Consul and etcd, against the real servers.</summary>
public sealed class KeyValueClientTests
{
    private const string Key = "mysql/master/shop";
    private const string Fence = Key + "/epoch";

    private static CancellationToken Cancellation => ApiHost.Cancellation;

    [Fact]
    public async Task ZooKeeper_gets_fenced_transactions_that_its_own_client_can_read()
    {
        Assert.SkipUnless(File.Exists(ServiceProgram.Java), "ZooKeeper needs Java: apt install default-jre-headless.");
        await using var service = await ServiceProgram.StartZooKeeperAsync(Cancellation);
        var options = new Ham4DbOptions
        {
            ZkAddress = $"127.0.0.1:{FreePorts.Choose()},127.0.0.1:{service.Port}",
            ZkUser = "ham4db",
            ZkPassword = "right",
        };
        using var targets = Targets(options);
        var target = await ReadyAsync(targets);

        Assert.Null(await target.ReadAsync(Key, Cancellation));
        Assert.True(await WriteAsync(target, PublishedEpoch.None, "db1"));
        var seen = await target.ReadFenceAsync(Fence, Cancellation);
        Assert.True(await WriteAsync(target, seen, "db2"));
        Assert.False(await WriteAsync(target, seen, "stale"));
        Assert.False(await WriteAsync(target, PublishedEpoch.None, "stale"));
        Assert.True(
            await target.TryWriteAsync("库//😀/epoch", PublishedEpoch.None, 1, [new("库//😀", "")], Cancellation)
        );
        Assert.Equal("", await target.ReadAsync("库//😀", Cancellation));

        using var others = Targets(options with { ZkPassword = "wrong" });
        var other = await ReadyAsync(others);
        seen = await other.ReadFenceAsync(Fence, Cancellation);
        var refused = await Assert.ThrowsAsync<PublishException>(() => WriteAsync(other, seen, "other"));
        Assert.Contains("ACL", refused.Message);
        Assert.Contains("db2:3306", await service.AskZooKeeperAsync(["get", "/" + Key], Cancellation));

        // The server expires an idle session after four seconds.
        await Task.Delay(TimeSpan.FromSeconds(5), Cancellation);
        Assert.Equal("db2", await target.ReadAsync(Key + "/hostname", Cancellation));
    }

    [Theory, InlineData("Etcd"), InlineData("Consul")]
    public async Task A_private_authority_and_a_client_certificate_are_used_from_files_or_text(string store)
    {
        using var folder = new ConfigurationFolder();
        var (certificate, key) = CreateCertificate();
        await using var service = await StartAsync(
            store,
            folder.Write("cert.pem", certificate),
            folder.Write("key.pem", key)
        );
        var settings = new Dictionary<string, string>
        {
            [store == "Etcd" ? "EtcdAddresses" : "ConsulAddress"] = $"127.0.0.1:{service.Port}",
            [store + "CAFile"] = folder.Write("ca.pem", certificate),
            [store + "CertFile"] = certificate,
            [store + "KeyFile"] = key,
        };
        var options = folder.LoadText(JsonSerializer.Serialize(settings)).Options;
        using var targets = Targets(options);
        var target = await ReadyAsync(targets);

        Assert.True(await WriteAsync(target, PublishedEpoch.None, "db1"));
        Assert.Equal("db1:3306", await target.ReadAsync(Key, Cancellation));

        using var anonymous = Targets(
            options with
            {
                EtcdCertFile = "",
                EtcdKeyFile = "",
                ConsulCertFile = "",
                ConsulKeyFile = "",
            }
        );
        var stranger = Assert.Single(await anonymous.ListAsync(Cancellation));
        await Assert.ThrowsAsync<PublishException>(() => stranger.ReadAsync(Key, Cancellation));

        folder.Write("ca.pem", CreateCertificate().Certificate);
        await Assert.ThrowsAsync<PublishException>(() => target.ReadAsync(Key, Cancellation));
    }

    [Theory]
    [InlineData("""{"ZkAddress": "a:2181/chroot"}""", "host:port")]
    [InlineData("""{"EtcdCAFile": "-----BEGIN nothing"}""", "no certificate")]
    [InlineData("""{"ConsulKeyFile": "-----BEGIN nothing"}""", "together")]
    public void A_wrong_setting_is_refused_at_the_start(string json, string words)
    {
        using var folder = new ConfigurationFolder();
        Assert.Contains(words, Assert.Single(folder.ErrorsOf(json)).Text);
    }

    private static KeyValueTargets Targets(Ham4DbOptions options) =>
        new(options, TimeProvider.System, NullLogger<KeyValueTargets>.Instance);

    private static Task<bool> WriteAsync(IKeyValueTarget target, PublishedEpoch seen, string host) =>
        target.TryWriteAsync(
            Fence,
            seen,
            seen.Epoch + 1,
            [new(Key, host + ":3306"), new(Key + "/hostname", host)],
            Cancellation
        );

    private static Task<ServiceProgram> StartAsync(string store, string certificate, string key) =>
        store == "Etcd"
            ? ServiceProgram.StartEtcdAsync(
                Cancellation,
                ["--cert-file", certificate, "--key-file", key, "--trusted-ca-file", certificate, "--client-cert-auth"]
            )
            : ServiceProgram.StartConsulAsync(
                Cancellation,
                $"cert_file = \"{certificate}\" key_file = \"{key}\" ca_file = \"{certificate}\" verify_incoming_https = true",
                usesTls: true
            );

    // A store listens before it has a leader.
    private static async Task<IKeyValueTarget> ReadyAsync(KeyValueTargets targets)
    {
        var target = Assert.Single(await targets.ListAsync(Cancellation));
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (true)
        {
            try
            {
                await target.ReadAsync(Key, Cancellation);
                return target;
            }
            catch (PublishException) when (!limit.IsCancellationRequested)
            {
                await Task.Delay(200, Cancellation);
            }
        }
    }

    private static (string Certificate, string Key) CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("O=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var certificate = request.CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        return (certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }
}
