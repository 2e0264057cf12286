using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Configuration;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Agent.Tests.Joining;

/// <summary>Which sites with a public certificate get a host's token.</summary>
public sealed class ProxiedManagersTests : IDisposable
{
    private const string App = "https://app.example";

    private readonly Authority _authority = Authority.Create(DateTimeOffset.UtcNow);
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _requests = [];
    private readonly HttpClient _client;
    private Func<string, HttpResponseMessage> _prove;
    private bool _hasOwnCertificate;
    private bool _hasPublicCertificate = true;

    public ProxiedManagersTests()
    {
        _prove = challenge => Proof(ManagerOf(_authority), challenge, App);
        var direct = new Site(request => _hasOwnCertificate ? Record("direct", request) : throw TlsFailure());
        var proxied = new Site(request => _hasPublicCertificate ? AnswerAtProxy(request) : throw TlsFailure());
        _client = new(new ProxiedManagers(direct, proxied, _authority.Pem, _time));
        _client.DefaultRequestHeaders.Authorization = new("Bearer", "secret");
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task The_token_follows_a_proof_that_lasts_for_a_minute()
    {
        await ReportAsync();
        await ReportAsync();
        _time.Advance(TimeSpan.FromSeconds(61));
        await ReportAsync();

        Assert.Equal(["proof ", "proxy secret", "proxy secret", "proof ", "proxy secret"], _requests);
    }

    [Fact]
    public async Task A_later_owner_of_the_name_cannot_replay_a_proof()
    {
        var recorded = "";
        _prove = challenge => Proof(ManagerOf(_authority), recorded = challenge, App);
        await ReportAsync();
        _requests.Clear();
        _time.Advance(TimeSpan.FromSeconds(61));
        _prove = _ => Proof(ManagerOf(_authority), recorded, App);

        await AssertRefusedAsync("has not proven");
    }

    [Fact]
    public Task A_site_that_relays_the_managers_proof_gets_nothing()
    {
        _prove = challenge => Proof(ManagerOf(_authority), challenge, "https://real.example");
        return AssertRefusedAsync("The managers' address is https://real.example, and not https://app.example.");
    }

    [Fact]
    public Task A_manager_of_another_CA_gets_nothing()
    {
        _prove = challenge => Proof(ManagerOf(Authority.Create(DateTimeOffset.UtcNow)), challenge, App);
        return AssertRefusedAsync("has not proven");
    }

    [Fact]
    public async Task A_joined_host_cannot_pose_as_a_manager()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (pem, _) = _authority.IssueForHost("app.example", key.ExportSubjectPublicKeyInfo(), DateTimeOffset.UtcNow);
        var host = X509Certificate2.CreateFromPem(pem, key.ExportPkcs8PrivateKeyPem());
        _prove = challenge => Proof(host, challenge, App);
        await AssertRefusedAsync("has not proven");
    }

    [Theory]
    [InlineData(HttpStatusCode.OK, "<html>", "has not proven")]
    [InlineData(HttpStatusCode.OK, """{"certificate":1,"managers":2,"signature":[]}""", "has not proven")]
    [InlineData(HttpStatusCode.NotFound, "", "set BehindProxy")]
    [InlineData(HttpStatusCode.ServiceUnavailable, "", "HTTP 503")]
    public Task Any_other_answer_is_explained(HttpStatusCode status, string body, string expected)
    {
        _prove = _ => new(status) { Content = new StringContent(body) };
        return AssertRefusedAsync(expected);
    }

    [Fact]
    public async Task A_manager_whose_own_certificate_was_wrong_for_a_while_is_called_directly_again()
    {
        _hasPublicCertificate = false;
        await Assert.ThrowsAsync<HttpRequestException>(ReportAsync);
        _hasOwnCertificate = true;

        await ReportAsync();

        Assert.Equal(["direct secret"], _requests);
    }

    private static HttpRequestException TlsFailure() => new(HttpRequestError.SecureConnectionError);

    private static X509Certificate2 ManagerOf(Authority authority)
    {
        var pem = authority.IssueForManager("app.example", DateTimeOffset.UtcNow);
        return X509Certificate2.CreateFromPem(pem, pem);
    }

    // The statement is spelled out, because agents and managers of different releases must agree on it.
    private static HttpResponseMessage Proof(X509Certificate2 signer, string challenge, string url)
    {
        using var key = signer.GetECDsaPrivateKey()!;
        var statement = Encoding.UTF8.GetBytes($"Ham4Db managers behind a proxy, 1\n{challenge}\n{url}");
        var proof = new
        {
            certificate = signer.ExportCertificatePem(),
            managers = new[] { url },
            signature = key.SignData(statement, HashAlgorithmName.SHA256),
        };
        return new(HttpStatusCode.OK) { Content = JsonContent.Create(proof) };
    }

    private HttpResponseMessage AnswerAtProxy(HttpRequestMessage request)
    {
        if (request.RequestUri!.Segments is not [.., "proofs/", var challenge])
        {
            return Record("proxy", request);
        }

        Record("proof", request).Dispose();
        return _prove(challenge);
    }

    private HttpResponseMessage Record(string what, HttpRequestMessage request)
    {
        _requests.Add($"{what} {request.Headers.Authorization?.Parameter}");
        return new(HttpStatusCode.OK);
    }

    private async Task ReportAsync()
    {
        using var response = await _client.GetAsync($"{App}/api/v2/me", TestContext.Current.CancellationToken);
    }

    private async Task AssertRefusedAsync(string expected)
    {
        var refusal = await Assert.ThrowsAsync<UnprovenProxyException>(ReportAsync);

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(["proof "], _requests);
    }

    private sealed class Site(Func<HttpRequestMessage, HttpResponseMessage> answer) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        ) => Task.FromResult(answer(request));
    }
}
