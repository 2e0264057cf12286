using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agents;

/// <summary>One kept connection for each agent.</summary>
internal sealed class AgentChannels : IDisposable
{
    private readonly ConcurrentDictionary<Key, GrpcChannel> _channels = new();
    private readonly AgentClientOptions _options;
    private readonly RenewedCertificate? _certificate;
    private readonly X509Certificate2Collection? _authorities;

    public AgentChannels(AgentClientOptions options)
    {
        _options = options;
        if (options.CertificateFile.Length > 0)
        {
            _certificate = new(options.CertificateFile, options.KeyFile);
        }
        if (options.AuthorityFile.Length == 0)
        {
            return;
        }
        _authorities = [];
        _authorities.ImportFromPemFile(options.AuthorityFile);
    }

    /// <summary>A client over the kept connection.</summary>
    /// <exception cref="InstanceUnreachableException">The agent may not be contacted, or not in this way.</exception>
    public InstanceAgent.InstanceAgentClient Client(AgentAddress agent)
    {
        if (_options.RefusalFor?.Invoke(agent) is { } refusal)
        {
            throw new InstanceUnreachableException(new(ProbeFailureKind.NotAllowed, refusal));
        }
        // Characters in a host name must not become another part of the address, which would bypass the allow list.
        if (Uri.CheckHostName(agent.Host) == UriHostNameType.Unknown || agent.Port is < 1 or > 65535)
        {
            throw new InstanceUnreachableException(
                new(
                    ProbeFailureKind.NotAllowed,
                    $"'{AgentFailures.Clean(agent.ToString())}' is not the address of an agent."
                )
            );
        }
        if (!agent.UsesTls && _options.Token.Length > 0 && !_options.AllowPlaintext && !IsLoopback(agent.Host))
        {
            throw new InstanceUnreachableException(
                new(
                    ProbeFailureKind.NotAllowed,
                    $"The agent at {agent} has no TLS, so the token was not sent. Give the agent a certificate, or allow plaintext."
                )
            );
        }
        if (_options.Connect is { } connect)
        {
            return new(connect(agent));
        }

        var key = new Key(agent.Host, agent.Port, agent.UsesTls, agent.UsesTls ? _certificate?.Current : null);
        return new(_channels.GetOrAdd(key, _ => Open(agent, key.Certificate)));
    }

    public void Forget(AgentAddress agent)
    {
        Close(key => key.Leads(agent));
    }

    public void Dispose()
    {
        Close(_ => true);
    }

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    private void Close(Func<Key, bool> isDue)
    {
        foreach (var key in _channels.Keys.Where(isDue))
        {
            if (_channels.TryRemove(key, out var channel))
            {
                channel.Dispose();
            }
        }
    }

    private GrpcChannel Open(AgentAddress agent, SslStreamCertificateContext? certificate)
    {
        // A call may still use the previous certificate's connection, so that one stays until it is useless.
        var now = _options.Time.GetUtcNow();
        Close(key =>
            key.Leads(agent) && key.Certificate != certificate && key.Certificate?.TargetCertificate.NotAfter < now
        );

        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = _options.ConnectTimeout,
            // A host that went away without a word must not keep the next call waiting.
            KeepAlivePingDelay = TimeSpan.FromSeconds(10),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            EnableMultipleHttp2Connections = true,
            UseProxy = false,
        };
        if (_options.Resolve is not null)
        {
            handler.ConnectCallback = ConnectAsync;
        }
        if (agent.UsesTls)
        {
            handler.SslOptions = Tls(certificate, agent.Host);
        }
        var credentials = CallCredentials.FromInterceptor(
            (_, metadata) =>
            {
                if (_options.Token.Length > 0)
                {
                    metadata.Add("authorization", $"Bearer {_options.Token}");
                }
                return Task.CompletedTask;
            }
        );
        return GrpcChannel.ForAddress(
            $"{(agent.UsesTls ? "https" : "http")}://{agent}",
            new GrpcChannelOptions
            {
                HttpHandler = handler,
                DisposeHttpClient = true,
                MaxReceiveMessageSize = _options.LongestAnswer,
                ThrowOperationCanceledOnCancellation = true,
                Credentials = ChannelCredentials.Create(
                    agent.UsesTls ? ChannelCredentials.SecureSsl : ChannelCredentials.Insecure,
                    credentials
                ),
                UnsafeUseInsecureChannelCallCredentials = true,
            }
        );
    }

    private async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context,
        CancellationToken cancellationToken
    )
    {
        var (host, port) = (context.DnsEndPoint.Host, context.DnsEndPoint.Port);
        var addresses = await _options.Resolve!(host, port, cancellationToken);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private SslClientAuthenticationOptions Tls(SslStreamCertificateContext? certificate, string host)
    {
        var tls = new SslClientAuthenticationOptions
        {
            ClientCertificateContext = certificate,

            // A pinned key revokes every other certificate for that host, and still works after its own has expired.
            RemoteCertificateValidationCallback = (_, shown, _, errors) =>
                _options.PublicKeyOf(host) is { } pinned
                    ? shown is X509Certificate2 own
                        && Convert.ToBase64String(own.PublicKey.ExportSubjectPublicKeyInfo()) == pinned
                    : errors == SslPolicyErrors.None,
        };
        if (_authorities is null)
        {
            return tls;
        }
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.AddRange(_authorities);
        tls.CertificateChainPolicy = policy;
        return tls;
    }

    // An agent checks the certificate of a connection at every call, so a renewed one needs a new connection.
    private readonly record struct Key(string Host, int Port, bool UsesTls, SslStreamCertificateContext? Certificate)
    {
        public bool Leads(AgentAddress agent) => (Host, Port, UsesTls) == (agent.Host, agent.Port, agent.UsesTls);
    }
}
