using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Events;

/// <summary>
/// Sends one event to one address, once. Redirects are not followed, and no connection goes to an address that is forbidden: the owner of a DNS name
/// must not be able to send us elsewhere.
/// </summary>
public sealed class WebhookSender(TimeProvider time) : IDisposable
{
    private static readonly TimeSpan NotificationBodyWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<(bool AllowLinkLocal, string Proxy, string Tls), HttpClient> _clients = new();

    /// <summary>Sends it.</summary>
    public async Task<WebhookAnswer> SendAsync(
        WebhookEndpoint endpoint,
        HookEvent hook,
        CancellationToken cancellationToken
    )
    {
        using var limit = new Deadline(TimeSpan.FromSeconds(endpoint.TimeoutSeconds), time, cancellationToken);
        try
        {
            var key = (endpoint.AllowLinkLocal, endpoint.Proxy, new ClientTls(endpoint.CAFile).Stamp);
            var client = _clients.GetOrAdd(key, static (_, settings) => Create(settings), endpoint);
            using var request = Request(endpoint, hook);
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            if (response.IsSuccessStatusCode && !HookPoint.Asks(hook.Point))
            {
                limit.Reset(NotificationBodyWait);
            }

            var (text, isPartial) = await AnswerBody.ReadAsync(response.Content, limit.Token);
            var problem = response.IsSuccessStatusCode
                ? ""
                : $"it returned {(int)response.StatusCode}{(IsRedirect(response) ? ", which is not followed" : "")}";
            return new WebhookAnswer((int)response.StatusCode, problem, text)
            {
                RetryAfter = RetryAfter(response),
                IsPartial = isPartial,
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new WebhookAnswer(null, $"it did not respond within {endpoint.TimeoutSeconds} s", "");
        }
        catch (CryptographicException exception)
        {
            return new WebhookAnswer(null, $"its CAFile cannot be used: {exception.Message}", "");
        }
        catch (HttpRequestException exception)
        {
            return new WebhookAnswer(null, Explain(exception), "");
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            return new WebhookAnswer(null, $"it cannot be called: {exception.GetType().Name}", "");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private HttpRequestMessage Request(WebhookEndpoint endpoint, HookEvent hook)
    {
        var (body, now) = (WebhookBody.Of(endpoint, hook), time.GetUtcNow());
        var request = new HttpRequestMessage(HttpMethod.Post, endpoint.Url)
        {
            Content = new ByteArrayContent(body.Content),
        };
        request.Content.Headers.ContentType = MediaTypeHeaderValue.Parse(body.ContentType);
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("Ham4Db", null));
        foreach (var (name, value) in endpoint.Headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }
        request.Headers.Add("webhook-id", hook.Id);
        request.Headers.Add("webhook-timestamp", WebhookSignature.Timestamp(now));
        if (endpoint.Secrets.Count > 0)
        {
            request.Headers.Add(
                "webhook-signature",
                WebhookSignature.Sign(endpoint.Secrets, hook.Id, now, body.Content)
            );
        }
        return request;
    }

    // A date is compared with the receiver's own clock, which may differ from ours.
    private TimeSpan? RetryAfter(HttpResponseMessage response)
    {
        var header = response.Headers.RetryAfter;
        var pause = header?.Delta ?? (header?.Date - (response.Headers.Date ?? time.GetUtcNow()));
        if (pause > MaxRetryAfter)
        {
            return MaxRetryAfter;
        }

        return pause > TimeSpan.Zero ? pause : null;
    }

    private static WebProxy ProxyOf(Uri url)
    {
        var proxy = new WebProxy(new Uri($"{url.Scheme}://{url.Authority}"));
        if (url.UserInfo.Length > 0)
        {
            var parts = url.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToList();
            proxy.Credentials = new NetworkCredential(parts[0], parts.ElementAtOrDefault(1));
        }

        return proxy;
    }

    private static HttpClient Create(WebhookEndpoint endpoint) =>
        new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseCookies = false,
                // A proxy resolves names in our place, so the environment alone must not select one.
                UseProxy = endpoint.Proxy.Length > 0,
                Proxy = endpoint.Proxy.Length > 0 ? ProxyOf(new Uri(endpoint.Proxy)) : null,
                SslOptions = new ClientTls(endpoint.CAFile).Load(),
                PooledConnectionLifetime = ConnectionLifetime,
                ConnectCallback = (context, cancellationToken) =>
                    ConnectAsync(context.DnsEndPoint, endpoint.AllowLinkLocal, cancellationToken),
            }
        )
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };

    private static async ValueTask<Stream> ConnectAsync(
        DnsEndPoint target,
        bool allowLinkLocal,
        CancellationToken cancellationToken
    )
    {
        var addresses = IPAddress.TryParse(target.Host, out var literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(target.Host, cancellationToken);
        var allowed = allowLinkLocal
            ? addresses
            : [.. addresses.Where(address => ForbiddenAddresses.KindOf(address) is null)];
        if (allowed.Length == 0)
        {
            throw new HttpRequestException(
                addresses.Length == 0
                    ? $"{target.Host} has no address"
                    : $"{target.Host} resolves to {ForbiddenAddresses.KindOf(addresses[0])}, which is not called unless AllowLinkLocal is true"
            );
        }
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(allowed, target.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static bool IsRedirect(HttpResponseMessage response) => (int)response.StatusCode is >= 300 and < 400;

    // What a library says of an address may hold its path, which may be a secret; the kind of the failure is enough.
    private static string Explain(HttpRequestException exception) =>
        exception switch
        {
            { InnerException: HttpRequestException refused } => refused.Message,
            { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } => "its response headers are too long",
            { HttpRequestError: HttpRequestError.ProxyTunnelError } =>
                $"its proxy returned {(int?)exception.StatusCode}",
            { InnerException: SocketException socket } => $"it cannot be reached: {socket.Message}",
            { HttpRequestError: HttpRequestError.SecureConnectionError } =>
                $"its certificate or TLS setup is invalid: {exception.GetBaseException().Message}",
            { HttpRequestError: HttpRequestError.NameResolutionError } => "its name cannot be resolved",
            _ => $"it cannot be called: {exception.HttpRequestError}",
        };
}
