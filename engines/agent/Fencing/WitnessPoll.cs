using System.Text.Json;
using Ham4Db.OpenGaussAgent.Commands;
using Ham4Db.OpenGaussAgent.Configuration;
using Ham4Db.OpenGaussAgent.Instances;
using Ham4Db.OpenGaussAgent.Registration;

namespace Ham4Db.OpenGaussAgent.Fencing;

/// <summary>
/// Asks the replicas' agents whom their servers follow. The primary's own list of replicas is no evidence, because it
/// keeps a connection for minutes after the link is gone.
/// </summary>
internal sealed class WitnessPoll(AgentOptions options, WriteLease lease, TimeProvider time) : IDisposable
{
    private readonly Lazy<HttpClient> _client = new(() =>
        new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseProxy = false,
                ConnectTimeout = options.Fencing.Lease / 4,
            }
        )
        {
            Timeout = options.Fencing.Lease / 4,
            MaxResponseContentBufferSize = 1024,
        }
    );

    public Task RunAsync(CancellationToken cancellationToken)
    {
        // An agent that could not suspend its server must not promise to, so it takes no witnesses.
        var peers = lease.Peers;
        var asks =
            peers.Count > 0
            && (lease.IsRequired || ProcessTable.MaySignal(Postmaster.Read(options.Database).Process.Pid));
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
            if (source is { Digest.Length: > 0 })
            {
                lease.HearReplica(name, agent, askedAt, source);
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
        }
    }
}
