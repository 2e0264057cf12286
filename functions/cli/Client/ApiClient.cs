using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using System.Text.Json;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Cli.Client;

/// <summary>Talks to the API over HTTP. Every failure is a <see cref="CliException"/> with a sentence and an exit code.</summary>
internal sealed class ApiClient : IDisposable
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    // How long the service is to wait for the end of an operation; well within the time in which it must answer.
    private const int WaitSeconds = 20;

    private readonly HttpClient _http;
    private readonly ManagerAddresses _managers;
    private readonly ApiCredentials _credentials;
    private readonly string _authority;

    /// <param name="address">Where the API is, without <c>/api</c>.</param>
    /// <param name="credentials">Who asks.</param>
    public ApiClient(Uri address, ApiCredentials credentials)
        : this([address], credentials) { }

    /// <param name="addresses">Where managers are that share a store; the first that answers is asked.</param>
    /// <param name="credentials">Who asks.</param>
    /// <param name="authority">The certificates of the managers' CA; empty for the system's.</param>
    public ApiClient(IReadOnlyList<Uri> addresses, ApiCredentials credentials, string authority = "")
    {
        (_credentials, _authority) = (credentials, authority);
        var handler = new SocketsHttpHandler { ConnectTimeout = TimeSpan.FromSeconds(5) };
        handler.SslOptions.CertificateChainPolicy = authority.Length > 0 ? JoinClient.TrustOnly(authority) : null;
        _managers = new ManagerAddresses(addresses, handler);
        _http = new HttpClient(_managers)
        {
            BaseAddress = addresses[0],
            // A change may take as long as it takes: a takeover waits for the replica.
            Timeout = Timeout.InfiniteTimeSpan,
        };
        _http.DefaultRequestHeaders.Authorization = credentials.Header;
    }

    /// <summary>Where the API is.</summary>
    public Uri Address => _managers.Current;

    /// <summary>Whether it trusts only the managers' own CA.</summary>
    public bool HasAuthority => _authority.Length > 0;

    /// <summary>A client with the same credentials for one particular manager.</summary>
    public ApiClient At(Uri manager) => new([manager], _credentials, _authority);

    /// <summary>Understands an address with or without <c>/api</c> at its end.</summary>
    /// <returns>Null for something that is not an address.</returns>
    public static Uri? ParseAddress(string text)
    {
        var trimmed = text.Trim().TrimEnd('/');
        if (trimmed.EndsWith("/api", StringComparison.Ordinal))
        {
            trimmed = trimmed[..^4];
        }
        return Uri.TryCreate(trimmed + "/", UriKind.Absolute, out var address) && address.Scheme is "http" or "https"
            ? address
            : null;
    }

    /// <summary>Understands one address or several, with spaces or commas between them.</summary>
    /// <returns>Null where one of them is no address, or there is none.</returns>
    public static IReadOnlyList<Uri>? ParseAddresses(string text)
    {
        var parts = text.Split((char[])[' ', ',', '\n', '\t'], StringSplitOptions.RemoveEmptyEntries);
        var addresses = parts.Select(ParseAddress).OfType<Uri>().ToList();
        return parts.Length == 0 || addresses.Count < parts.Length ? null : addresses;
    }

    /// <summary>A path of the API from its parts, each encoded.</summary>
    public static string Path(params IEnumerable<string> parts) =>
        "api/" + string.Join('/', parts.Select(Uri.EscapeDataString));

    /// <summary>Asks without changing anything.</summary>
    public async Task<ApiAnswer> GetAsync(string path, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ReadTimeout);
        try
        {
            return await SendAsync(
                async () =>
                {
                    using var request = new HttpRequestMessage(HttpMethod.Get, path);
                    request.Options.Set(ManagerAddresses.IsRead, value: true);
                    return await _http.SendAsync(request, limit.Token);
                },
                limit.Token
            );
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CliException(
                ExitCodes.Unreachable,
                $"{Address} did not respond within {ReadTimeout.TotalSeconds:F0} s.",
                exception
            );
        }
    }

    /// <summary>Asks for a change; waits until it is done.</summary>
    public Task<ApiAnswer> ChangeAsync(string path, CancellationToken cancellationToken) =>
        SendAsync(() => _http.GetAsync(path, cancellationToken), cancellationToken);

    /// <summary>Posts a change; waits until it is done.</summary>
    public async Task<ApiAnswer> PostAsync(string path, string json, CancellationToken cancellationToken)
    {
        var answer = await SendAsync(
            async () =>
            {
                using var request = new HttpRequestMessage(HttpMethod.Post, path)
                {
                    Content = new StringContent(json, Encoding.UTF8, "application/json"),
                };
                request.Headers.Add("Prefer", $"wait={WaitSeconds}");
                return await _http.SendAsync(request, cancellationToken);
            },
            cancellationToken
        );
        while (answer.Status == HttpStatusCode.Accepted && answer.Uid is { } uid)
        {
            answer = await GetAsync($"{Path("v2", "operations", uid)}?wait={WaitSeconds}", cancellationToken)
                is { IsDone: true } done
                ? done
                : answer;
        }
        return answer.WasNotBegun ? throw new CliException(ExitCodes.Refused, string.Join(' ', answer.Errors)) : answer;
    }

    /// <summary>Deletes a resource.</summary>
    public Task DeleteAsync(string path, CancellationToken cancellationToken) =>
        SendAsync(() => _http.DeleteAsync(path, cancellationToken), cancellationToken);

    /// <summary>Asks for something as a type.</summary>
    public async Task<T> ReadAsync<T>(string path, CancellationToken cancellationToken) =>
        (await GetAsync(path, cancellationToken)).Read<T>();

    public void Dispose() => _http.Dispose();

    private async Task<ApiAnswer> SendAsync(Func<Task<HttpResponseMessage>> send, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await send();
            var text = await response.Content.ReadAsStringAsync(cancellationToken);
            var answer = new ApiAnswer(response.StatusCode, text, Parse(text, response));
            return answer.IsError ? throw ApiErrors.From(answer) : answer;
        }
        catch (HttpRequestException exception)
        {
            var advice = exception.HttpRequestError switch
            {
                HttpRequestError.SecureConnectionError =>
                    "Check whether the manager uses http or https, and that this host trusts its CA, for example through SSL_CERT_FILE.",
                HttpRequestError.ResponseEnded =>
                    "If the manager has stopped, it may still complete this request when it returns: see 'ham4db recoveries'. Otherwise, check whether it uses http or https.",
                _ =>
                    "Start the manager with 'systemctl start ham4db' or 'ham4db up', or set its address with --api or HAM4DB_API.",
            };
            throw new CliException(
                ExitCodes.Unreachable,
                $"Cannot connect to {Address}: {Reason(exception)}. {advice}",
                exception
            );
        }
    }

    private JsonElement Parse(string text, HttpResponseMessage response)
    {
        if (response.StatusCode == HttpStatusCode.NoContent)
        {
            return JsonElement.Parse("{}");
        }

        try
        {
            using var document = JsonDocument.Parse(text);
            return document.RootElement.Clone();
        }
        catch (JsonException exception)
        {
            // A proxy before it may answer so, in HTML.
            if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            {
                throw ApiErrors.From(new ApiAnswer(response.StatusCode, text, Json: default));
            }
            throw new CliException(
                ExitCodes.Unreachable,
                $"{Address} is not a Ham4Db API: /{response.RequestMessage?.RequestUri?.PathAndQuery.TrimStart('/')} returned status {(int)response.StatusCode} without JSON.",
                exception
            );
        }
    }

    private static string Reason(HttpRequestException exception) =>
        exception.InnerException switch
        {
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "connection refused",
            AuthenticationException tls => tls.GetBaseException().Message.TrimEnd('.'),
            { } inner => inner.Message.TrimEnd('.'),
            null => exception.Message.TrimEnd('.'),
        };
}
