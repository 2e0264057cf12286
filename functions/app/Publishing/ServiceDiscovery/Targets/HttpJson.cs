using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>Requests with JSON to stores that administrators configured.</summary>
/// <param name="tls">Returns the current certificate settings; null for none.</param>
internal sealed class HttpJson(Func<ClientTls>? tls = null) : IDisposable
{
    private const int MaxAnswer = 4 * 1024 * 1024;
    private const int MaxReason = 200;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private HttpClient? _http;
    private string _stamp = "";

    /// <summary>Asks.</summary>
    /// <param name="method">How.</param>
    /// <param name="url">Where.</param>
    /// <param name="body">The body; null for none.</param>
    /// <param name="header">A header with a credential; a null value for none.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The status, and the body; a string if it is not JSON.</returns>
    /// <exception cref="PublishException">No answer came.</exception>
    public async Task<(HttpStatusCode Status, JsonElement Json)> SendAsync(
        HttpMethod method,
        Uri url,
        object? body,
        (string Name, string? Value) header,
        CancellationToken cancellationToken
    )
    {
        using var request = new HttpRequestMessage(method, url);
        if (body is not null)
        {
            request.Content = new StringContent(
                JsonSerializer.Serialize(body),
                Encoding.UTF8,
                new MediaTypeHeaderValue("application/json")
            );
        }
        if (!string.IsNullOrEmpty(header.Value))
        {
            request.Headers.TryAddWithoutValidation(header.Name, header.Value);
        }
        try
        {
            using var response = await Client().SendAsync(request, cancellationToken);
            var bytes = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return (response.StatusCode, Parse(Encoding.UTF8.GetString(bytes)));
        }
        catch (CryptographicException exception)
        {
            throw new PublishException(
                $"The certificates for {url.Authority} cannot be used: {exception.Message}",
                exception
            );
        }
        catch (HttpRequestException exception)
        {
            throw new PublishException(
                $"{url.Authority} cannot be reached: {exception.GetBaseException().Message}",
                exception
            );
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new PublishException($"{url.Authority} did not respond within {Limit.TotalSeconds:F0} s", exception);
        }
    }

    /// <summary>The store's explanation of an error, after a colon and without the credential; empty for none.</summary>
    public static string Reason(JsonElement answer, string? credential)
    {
        var message =
            answer.ValueKind == JsonValueKind.Object && answer.TryGetProperty("message", out var member)
                ? member
                : answer;
        var text = message.ValueKind == JsonValueKind.String ? message.GetString()!.Trim() : "";
        if (!string.IsNullOrEmpty(credential))
        {
            text = text.Replace(credential, "***", StringComparison.Ordinal);
        }

        return text.Length == 0 ? "" : $": {VisibleText.Of(string.Concat(text.EnumerateRunes().Take(MaxReason)))}";
    }

    /// <summary>A text as these interfaces want it.</summary>
    public static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    /// <summary>A text that came so.</summary>
    public static string Decode(string base64) => Encoding.UTF8.GetString(Convert.FromBase64String(base64));

    public void Dispose() => _http?.Dispose();

    // Renewed certificates take effect without a restart. The replaced client finishes its requests and is collected.
    private HttpClient Client()
    {
        var files = tls?.Invoke() ?? new ClientTls();
        var stamp = files.Stamp;
        lock (_lock)
        {
            if (_http is null || stamp != _stamp)
            {
                _http = Create(files);
                _stamp = stamp;
            }

            return _http;
        }
    }

    private static HttpClient Create(ClientTls files) =>
        new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseProxy = false,
                UseCookies = false,
                PooledConnectionLifetime = TimeSpan.FromMinutes(2),
                SslOptions = files.Load(),
            }
        )
        {
            Timeout = Limit,
            MaxResponseContentBufferSize = MaxAnswer,
        };

    private static JsonElement Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<JsonElement>(text);
        }
        catch (JsonException)
        {
            return JsonSerializer.SerializeToElement(text);
        }
    }
}
