using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;

namespace Ham4Db.Functions.Publishing;

/// <summary>Resolves names in the background, so that no update of a router waits for a name server.</summary>
internal static class RecentAddresses
{
    private static readonly TimeSpan RefreshAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OutdatedAfter = TimeSpan.FromSeconds(15);

    private static readonly ConcurrentDictionary<string, (Task<string[]> Addresses, long AskedAt)> Lookups = new(
        StringComparer.OrdinalIgnoreCase
    );

    /// <summary>The addresses of a host as of the last few seconds; none while they are being looked up.</summary>
    public static IReadOnlyList<IPAddress> Of(string host)
    {
        var (lookup, askedAt) = Lookups.GetOrAdd(host, LookUp);
        var age = Stopwatch.GetElapsedTime(askedAt);
        if (age > RefreshAfter && lookup.IsCompleted)
        {
            Lookups[host] = LookUp(host);
        }

        return lookup is { IsCompletedSuccessfully: true, Result: var addresses } && age < OutdatedAfter
            ? [.. addresses.Select(IPAddress.Parse)]
            : [];
    }

    private static (Task<string[]> Addresses, long AskedAt) LookUp(string host) =>
        (RouterSocket.ResolveAsync(host, CancellationToken.None), Stopwatch.GetTimestamp());
}
