namespace Ham4Db.Cli.Client;

/// <summary>Asks the first of several managers that answers, and stays with it. What may have been done is not asked for twice.</summary>
internal sealed class ManagerAddresses(IReadOnlyList<Uri> addresses, HttpMessageHandler inner)
    : DelegatingHandler(inner)
{
    // One that hangs takes connections and never answers.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>Marks a request that changes nothing, whatever its method: older paths make changes by GET.</summary>
    public static readonly HttpRequestOptionsKey<bool> IsRead = new("ham4db.read");

    private int _current;

    /// <summary>The one that is asked.</summary>
    public Uri Current => addresses[_current];

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        var rest = addresses[0].MakeRelativeUri(request.RequestUri!);
        for (var left = addresses.Count - 1; ; left--)
        {
            request.RequestUri = new Uri(Current, rest);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var isRead =
                request.Options.TryGetValue(IsRead, out var marked)
                && marked
                && !request.RequestUri.Query.Contains("wait=", StringComparison.Ordinal);
            if (left > 0 && isRead)
            {
                limit.CancelAfter(Patience);
            }
            try
            {
                return await base.SendAsync(request, limit.Token);
            }
            catch (HttpRequestException exception)
                when (left > 0
                    && (
                        isRead
                        || exception.HttpRequestError
                            is HttpRequestError.ConnectionError
                                or HttpRequestError.NameResolutionError
                    )
                )
            {
                _current = (_current + 1) % addresses.Count;
            }
            catch (OperationCanceledException) when (left > 0 && !cancellationToken.IsCancellationRequested)
            {
                _current = (_current + 1) % addresses.Count;
            }
        }
    }
}
