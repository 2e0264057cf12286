using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Tests.Api.Access;

/// <summary>Who may join, and what the credentials of a joined host are good for.</summary>
public sealed class JoinTests : IAsyncLifetime
{
    private const string Own = "127.0.0.2";
    private const string HostToken = $"{Own}/0123456789abcdef0123456789abcdef";

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-join-").FullName;
    private readonly Authority _authority = Authority.Create(DateTimeOffset.UtcNow);
    private ApiHost _host = null!;

    private KeyRing Keys => new(_authority);

    private (string, string) Admin => ("Authorization", $"Bearer {Keys.AdminToken}");

    private static (string, string) Joined => ("Authorization", $"Bearer {HostToken}");

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, Authority.CertificateFile), _authority.Pem);
        await File.WriteAllTextAsync(Path.Combine(_folder, Authority.KeyFile), _authority.KeyPem);
        await File.WriteAllTextAsync(Path.Combine(_folder, Authority.SecretFile), _authority.Secret);
        _host = await ApiHost.StartAsync(options =>
            options with
            {
                AuthorityFolder = _folder,
                HTTPAdvertise = "https://127.0.0.9:3000",
                AuthenticationMethod = "token",
                AccessTokens = new Dictionary<string, string> { ["admin"] = Keys.AdminToken },
                AccessRoles = new Dictionary<string, string> { ["token:admin"] = "admin" },
            }
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_hosts_certificate_names_only_that_host_and_cannot_call_others()
    {
        var reply = await JoinAsync(Token());

        using var certificate = X509Certificate2.CreateFromPem(reply.Raw.GetProperty("certificate").GetString());
        Assert.True(_authority.HasIssued(certificate));
        Assert.True(certificate.MatchesHostname(Own));
        Assert.False(certificate.MatchesHostname("localhost"));
        var uses = certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages;
        Assert.Equal("1.3.6.1.5.5.7.3.1", Assert.Single(uses.Cast<Oid>()).Value);
    }

    [Fact]
    public async Task A_manager_that_ends_TLS_itself_vouches_for_no_public_certificate()
    {
        var reply = await _host.GetAsync($"/api/v2/join/proofs/{new string('0', 32)}");

        Assert.Equal(HttpStatusCode.NotFound, reply.Status);
        Assert.Contains("BehindProxy", reply.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hosts_token_reports_only_for_its_own_server()
    {
        await JoinAsync(Token());

        Assert.Equal(HttpStatusCode.OK, (await ReportAsync(Own, 3306)).Status);
        Assert.Contains("good only for", (await ReportAsync("127.0.0.3", 3306)).Text, StringComparison.Ordinal);
        Assert.Contains("good only for", (await ReportAsync(Own, 3307)).Text, StringComparison.Ordinal);
        Assert.Contains(
            "good only for",
            (await _host.GetAsync("/api/agent/health/127.0.0.3/db/15000/10", Joined)).Text,
            StringComparison.Ordinal
        );
        Assert.Equal(HttpStatusCode.Forbidden, (await _host.GetAsync("/api/v2/hosts", Joined)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await _host.PostAsync("/api/v2/join-tokens", "{}", Joined)).Status);
    }

    [Fact]
    public async Task A_token_that_is_expired_foreign_or_for_another_role_admits_nothing()
    {
        var now = DateTimeOffset.UtcNow;
        var promoted = JsonSerializer.Serialize(
            new { token = Token().Replace("host.", "manager.", StringComparison.Ordinal), name = Own }
        );

        Assert.Contains(
            "expired",
            (await JoinAsync(new JoinToken(false, now.AddHours(-3), now.AddHours(-1)).Write(Keys))).Text,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "not valid",
            (await JoinAsync(new JoinToken(false, now, now.AddHours(1)).Write(new(Authority.Create(now))))).Text,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "not valid",
            (await _host.PostAsync("/api/v2/join/manager", promoted)).Text,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "is for database hosts",
            (
                await _host.PostAsync(
                    "/api/v2/join/manager",
                    JsonSerializer.Serialize(new { token = Token(), name = Own })
                )
            ).Text,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(await _host.Store.Hosts.ListAsync(ApiHost.Cancellation), host => !host.IsManager);
    }

    [Theory]
    [InlineData("localhost", "another machine")]
    [InlineData("Ham4Db manager", "not a host name")]
    public async Task A_host_cannot_take_a_managers_name(string name, string cause) =>
        Assert.Contains(cause, (await JoinAsync(Token(), name)).Text, StringComparison.Ordinal);

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_host_runs_a_server_and_a_manager_and_loses_each_on_its_own(bool isManagerFirst)
    {
        await (isManagerFirst ? AddManagerAsync() : JoinAsync(Token()));
        await (isManagerFirst ? JoinAsync(Token()) : AddManagerAsync());
        Assert.Equal(["database", "manager"], await ListRolesAsync());

        await _host.SendAsync(HttpMethod.Delete, $"/api/v2/hosts/{Own}?manager=true", Admin);
        Assert.Equal(["database"], await ListRolesAsync());
        Assert.Equal(HttpStatusCode.OK, (await ReportAsync(Own, 3306)).Status);

        await AddManagerAsync();
        await _host.SendAsync(HttpMethod.Delete, $"/api/v2/hosts/{Own}", Admin);
        Assert.Equal(["manager"], await ListRolesAsync());
        Assert.Equal(HttpStatusCode.Unauthorized, (await ReportAsync(Own, 3306)).Status);

        // An earlier release reads only this partition, and fails on a name that it finds twice.
        var earlier = new TypedTable<JoinedHost>(_host.Service<ITableStore>(), FleetTables.Hosts);
        Assert.Single(await earlier.ListAsync(ApiHost.Cancellation), host => host.Name == Own);

        Task AddManagerAsync() =>
            _host.Store.Hosts.ChangeAsync(
                Own,
                isManager: true,
                _ => new() { Name = Own, ManagerUrl = $"https://{Own}:3000" },
                ApiHost.Cancellation
            );

        async Task<IEnumerable<string>> ListRolesAsync() =>
            (await _host.GetAsync("/api/v2/hosts", Admin))
                .Raw.GetProperty("hosts")
                .EnumerateArray()
                .Where(host => host.GetProperty("name").ValueEquals(Own) && !host.GetProperty("isRemoved").GetBoolean())
                .Select(host => host.GetProperty("kind").GetString()!)
                .Order(StringComparer.Ordinal);
    }

    [Theory]
    [InlineData("pgbouncer-account", true, "", "is not valid")]
    [InlineData("pgbouncer", true, "", "is not valid")]
    [InlineData("pgbouncer-account", false, "", "PgBouncer needs PostgreSQL")]
    [InlineData("router?dryRun=true", false, "10.1", "virtualIp must be an IPv4 address")]
    public async Task A_router_is_refused_with_the_cause(string path, bool isForged, string virtualIp, string cause)
    {
        await JoinAsync(Token());
        await _host.Store.Setups.ChangeAsync(
            "shop",
            _ =>
                new()
                {
                    Name = "shop",
                    Hosts = [Own],
                    DataLoss = DataLossPolicy.Require,
                    Run = new() { Uid = "1", Action = SetupAction.Create },
                },
            ApiHost.Cancellation
        );
        var token = isForged ? Token().Replace("host.", "host.1", StringComparison.Ordinal) : Token();
        var router = new
        {
            token,
            cluster = "shop",
            name = Own,
            adminPort = 6432,
            fingerprint = "00",
            virtualIp,
        };
        var body =
            path == "pgbouncer-account"
                ? JsonSerializer.Serialize(new { token, cluster = "shop" })
                : JsonSerializer.Serialize(router);

        var reply = await _host.PostAsync($"/api/v2/join/{path}", body);

        Assert.Contains(cause, reply.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_removed_host_is_refused_until_it_gets_a_newer_token()
    {
        var token = Token();
        await JoinAsync(token);

        Assert.Equal(
            HttpStatusCode.NoContent,
            (await _host.SendAsync(HttpMethod.Delete, $"/api/v2/hosts/{Own}", Admin)).Status
        );

        Assert.Equal(HttpStatusCode.Unauthorized, (await ReportAsync(Own, 3306)).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await _host.PostAsync("/api/v2/host-reports", "{}", Joined)).Status);
        Assert.Contains("needs a new token", (await JoinAsync(token)).Text, StringComparison.Ordinal);
        var later = DateTimeOffset.UtcNow.AddSeconds(1);
        Assert.Equal(
            HttpStatusCode.OK,
            (await JoinAsync(new JoinToken(false, later, later.AddHours(1)).Write(Keys))).Status
        );
    }

    [Fact]
    public async Task A_revocation_ends_every_earlier_token_and_no_later_one()
    {
        var earlier = await RequestTokenAsync("{}");

        await _host.SendAsync(HttpMethod.Delete, "/api/v2/join-tokens", Admin);

        Assert.Contains("was revoked", (await JoinAsync(earlier)).Text, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await JoinAsync(await RequestTokenAsync("{}"))).Status);
    }

    [Fact]
    public async Task Only_a_token_for_its_replacement_takes_a_member_over_and_only_once()
    {
        await JoinAsync(Token());
        await _host.Store.Setups.ChangeAsync(
            "shop",
            _ =>
                new()
                {
                    Name = "shop",
                    Hosts = [Own],
                    Run = new() { Uid = "1", Action = SetupAction.Create },
                },
            ApiHost.Cancellation
        );
        var replacing = await RequestTokenAsync($$"""{"replaces":"{{Own}}"}""");

        var ordinary = await JoinAsync(Token(), hostToken: $"{HostToken}1");
        var misnamed = await JoinAsync(replacing, "127.0.0.3");
        var first = await JoinAsync(replacing, hostToken: $"{HostToken}2");
        var second = await JoinAsync(replacing, hostToken: $"{HostToken}3");

        Assert.Contains($"ham4db token --replace {Own}", ordinary.Text, StringComparison.Ordinal);
        Assert.Contains($"admits only {Own}", misnamed.Text, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, first.Status);
        Assert.Contains("Another host has joined", second.Text, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, (await ReportAsync(Own, 3306)).Status);
    }

    [Theory]
    [InlineData(61, false)]
    [InlineData(59, true)]
    [InlineData(-1, true)]
    public async Task A_certificate_is_renewed_once_it_is_a_month_old(int daysLeft, bool isRenewed)
    {
        await JoinAsync(Token());
        var report = JsonSerializer.Serialize(new { certificateExpiresAt = DateTimeOffset.UtcNow.AddDays(daysLeft) });

        var reply = await _host.PostAsync("/api/v2/host-reports", report, Joined);

        Assert.Equal(isRenewed, reply.Raw.GetProperty("certificate").ValueKind == JsonValueKind.String);
    }

    [Fact]
    public void Stored_accounts_can_be_read_only_with_the_managers_secret()
    {
        var accounts = ClusterAccounts.After(current: null);

        var stored = accounts.Encrypt(_authority.Secrets);

        Assert.Equal(accounts, ClusterAccounts.Decrypt(stored, _authority.Secrets));
        Assert.ThrowsAny<CryptographicException>(() => ClusterAccounts.Decrypt(stored, new(SharedSecret.NewKey())));
        Assert.NotEqual(accounts.Manager, ClusterAccounts.After(accounts).Manager);
    }

    private string Token() =>
        new JoinToken(false, DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddHours(1)).Write(Keys);

    private async Task<string> RequestTokenAsync(string body) =>
        (await _host.PostAsync("/api/v2/join-tokens", body, Admin)).Raw.GetProperty("token").GetString()!;

    private async Task<ApiReply> JoinAsync(string token, string name = Own, string hostToken = HostToken)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var publicKey = Convert.ToBase64String(key.ExportSubjectPublicKeyInfo());
        return await _host.PostAsync(
            "/api/v2/join/host",
            JsonSerializer.Serialize(
                new
                {
                    token,
                    name,
                    engine = "mariadb",
                    port = 3306,
                    publicKey,
                    hostToken,
                }
            )
        );
    }

    private Task<ApiReply> ReportAsync(string address, int port) =>
        _host.PostAsync(
            "/api/v2/agents",
            JsonSerializer.Serialize(
                new
                {
                    engine = "mysql",
                    address,
                    port,
                    agentPort = 15000,
                    intervalSeconds = 5,
                }
            ),
            Joined
        );
}
