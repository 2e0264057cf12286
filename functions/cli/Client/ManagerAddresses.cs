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

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        var rest = addresses[0].MakeRelativeUri(request.RequestUri!);
        var isRead = request.Options.TryGetValue(IsRead, out var marked) && marked;
        var waits = request.RequestUri!.Query.Contains("wait=", StringComparison.Ordinal);
        return isRead && !waits
            ? ReadAsync(request, rest, cancellationToken)
            : SendOnceAsync(request, rest, cancellationToken);
    }

    private static async Task DropAsync(Attempt attempt)
    {
        using (attempt.Cancellation)
        {
            await attempt.Cancellation.CancelAsync();
            await ((Task)attempt.Response).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (attempt.Response.IsCompletedSuccessfully)
        {
            (await attempt.Response).Dispose();
        }
    }

    // The next manager is asked only if the request cannot have reached this one.
    private async Task<HttpResponseMessage> SendOnceAsync(
        HttpRequestMessage request,
        Uri rest,
        CancellationToken cancellationToken
    )
    {
        for (var left = addresses.Count - 1; ; left--)
        {
            request.RequestUri = new Uri(Current, rest);
            try
            {
                return await base.SendAsync(request, cancellationToken);
            }
            catch (HttpRequestException exception)
                when (left > 0
                    && exception.HttpRequestError
                        is HttpRequestError.ConnectionError
                            or HttpRequestError.NameResolutionError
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

    // A slow manager may be the only one left, as when it tests a server on the next manager's lost host. Its request
    // therefore continues while the next is asked.
    private async Task<HttpResponseMessage> ReadAsync(
        HttpRequestMessage request,
        Uri rest,
        CancellationToken cancellationToken
    )
    {
        var unasked = new Queue<int>(
            Enumerable.Range(_current, addresses.Count).Select(index => index % addresses.Count)
        );
        List<Attempt> open = [];
        try
        {
            while (true)
            {
                if (unasked.TryDequeue(out var next))
                {
                    open.Add(Begin(next, request, rest, cancellationToken));
                }

                var patience = unasked.Count > 0 ? Patience : Timeout.InfiniteTimeSpan;
                Task first = Task.WhenAny(open.Select(attempt => attempt.Response));
                await first
                    .WaitAsync(patience, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
                if (open.Find(attempt => attempt.Response.IsCompleted) is not { } ended)
                {
                    continue;
                }

                open.Remove(ended);
                ended.Cancellation.Dispose();
                if (ended.Response.IsCompletedSuccessfully || open.Count + unasked.Count == 0)
                {
                    _current = ended.Index;
                    return await ended.Response;
                }
            }
        }
        finally
        {
            await Task.WhenAll(open.Select(DropAsync));
        }
    }

    private Attempt Begin(int index, HttpRequestMessage request, Uri rest, CancellationToken cancellationToken)
    {
        var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var copy = new HttpRequestMessage(request.Method, new Uri(addresses[index], rest));
        foreach (var (name, values) in request.Headers)
        {
            copy.Headers.TryAddWithoutValidation(name, values);
        }

        return new(index, base.SendAsync(copy, cancellation.Token), cancellation);
    }

    private sealed record Attempt(int Index, Task<HttpResponseMessage> Response, CancellationTokenSource Cancellation);
}
