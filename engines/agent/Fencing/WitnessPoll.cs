using System.Collections.Concurrent;
using System.Text.Json;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Http;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Registration;

namespace Ham4Db.Agent.Fencing;

/// <summary>
/// Asks the replicas' agents whom their servers follow. The primary's own list of replicas is no evidence, because it
/// keeps a connection for minutes after the link is gone.
/// </summary>
internal sealed class WitnessPoll(
    AgentOptions options,
    WriteLease lease,
    ServerProcess process,
    ServerProof proof,
    HttpClients clients,
    TimeProvider time
) : IDisposable
{
    private static readonly TimeSpan Recently = TimeSpan.FromMinutes(2);

    private readonly Lazy<HttpClient> _client = new(() => CreateClient(clients, options.Fencing.Lease / 4));
    private readonly ConcurrentDictionary<string, long> _unconnected = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> _silentSince = new(StringComparer.Ordinal);

    /// <summary>Whether a replica's agent has recently stopped responding.</summary>
    public bool HasJustLostReplica => _silentSince.Any(replica => time.GetElapsedTime(replica.Value) < Recently);

    /// <summary>Whether a replica's agent has just said that it, or its server, tries in vain to connect.</summary>
    public bool HasUnconnectedReplica =>
        _unconnected.Any(replica => time.GetElapsedTime(replica.Value) < options.Fencing.Lease);

    // An agent that could not suspend the server, or might suspend another one, must not promise to.
    private bool MayPromise => !proof.IsInDoubt && process.MaySignal(process.Read().Process.Pid);

    public Task RunAsync(CancellationToken cancellationToken)
    {
        var peers = lease.Peers;
        var asks = peers.Count > 0 && (lease.IsRequired || MayPromise);
        return asks
            ? Task.WhenAll(peers.Select(peer => AskAsync(peer.Name, peer.Agent, cancellationToken)))
            : Task.CompletedTask;
    }

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            _client.Value.Dispose();
        }
    }

    private static HttpClient CreateClient(HttpClients clients, TimeSpan timeout)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            ConnectTimeout = timeout,
        };
        var client = clients.Create(handler, timeout);
        client.MaxResponseContentBufferSize = 1024;
        return client;
    }

    private async Task AskAsync(string name, string agent, CancellationToken cancellationToken)
    {
        var askedAt = time.GetTimestamp();
        try
        {
            var source = await _client.Value.GetFromJsonAsync(
                $"http://{agent}{SourceReport.Route}",
                RegistrationJson.Default.FollowedSource,
                cancellationToken
            );
            _silentSince.TryRemove(name, out _);
            if (source is { Digest.Length: > 0 })
            {
                lease.HearReplica(name, agent, askedAt, source);
            }

            if (source is { Digest.Length: > 0, IsConnected: false } or { AwaitsLink: true })
            {
                _unconnected[name] = askedAt;
            }
            else
            {
                _unconnected.TryRemove(name, out _);
            }
        }
        catch (Exception e)
            when (e
                    is HttpRequestException
                        or IOException
                        or JsonException
                        or UriFormatException
                        or OperationCanceledException
            )
        {
            // Silence confirms nothing. An agent of an earlier release answers with the cluster's name.
            _silentSince.TryAdd(name, askedAt);
        }
    }
}
