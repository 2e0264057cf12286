using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Ham4Db.Cli.Client;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>Adds a cluster to this host's HAProxy.</summary>
internal sealed class HAProxySetup(RouterOrder order) : IRouterSetup
{
    // A PostgreSQL server answers this request for TLS, and a MySQL server speaks first.
    private static readonly byte[] Hello = [0, 0, 0, 8, 4, 210, 22, 47];
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);

    private RouterHost? _host;

    public string Name => "HAProxy";

    public string Unit => "haproxy.service";

    public string JoinPath => "join/router";

    public async Task CheckHostAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(HAProxyConfiguration.MainFile))
        {
            throw new CliException(
                ExitCodes.Refused,
                $"There is no {HAProxyConfiguration.MainFile}. Install the package haproxy first."
            );
        }

        _host = await RouterHost.InspectAsync(order.Host, cancellationToken);
    }

    public async Task<AddedRouter> AddAsync(JoinClient manager, CancellationToken cancellationToken)
    {
        var before = (await SystemSetup.ReadAsync(HAProxyConfiguration.MainFile))!;
        var listening = RouterHost.FindListening();
        var ports = new RouterPorts(before, listening);
        var certificate = await order.ReadOrCreateCertificateAsync(HAProxyConfiguration.CertificateFile);
        var request = order.ToRequest(
            ports.Choose(order.Cluster, order.Port),
            HAProxyConfiguration.AdminPort,
            certificate
        );
        var answer = await manager.SendAsync($"{JoinPath}?dryRun=true", request, cancellationToken);
        var clusters = answer.Deserialize<List<RoutedClusterView>>(ApiJson.Options)!;
        var port = clusters[0].Port;
        ports.EnsureFree(order.Cluster, port);
        await SystemSetup.WriteAsync(HAProxyConfiguration.CertificateFile, certificate, SystemSetup.Private);
        var hasNewAuthority = await SystemSetup.WriteAsync(
            HAProxyConfiguration.AuthorityFile,
            manager.Authority,
            SystemSetup.ForAll
        );
        await SystemSetup.WriteAsync(HAProxyConfiguration.ScriptFile, HAProxyConfiguration.Script, SystemSetup.ForAll);
        var merged = HAProxyConfiguration.Merge(before, clusters, _host!);
        var mode = OperatingSystem.IsWindows() ? default : File.GetUnixFileMode(HAProxyConfiguration.MainFile);
        try
        {
            await LoadAsync(merged, mode, isForced: hasNewAuthority || !listening.Contains(port));
            await manager.SendAsync(JoinPath, request, cancellationToken);
        }
        catch (JoinException) when (merged != before)
        {
            await LoadAsync(before, mode, isForced: false);
            throw;
        }

        await EnsureAnswerAsync(port, cancellationToken);
        var unknown = HAProxyConfiguration
            .ClustersIn(before)
            .Select(cluster => cluster.Name)
            .Except(clusters.Select(cluster => cluster.Name))
            .Select(other =>
                $"The managers do not know this router for {other}. Run 'ham4db router add {other} --haproxy' too."
            );
        return new(request, port, merged != before, [.. unknown]);
    }

    public string Describe(string host, int port) =>
        $"the primary at {host}:{port}, and the replicas at port {port + 1}";

    private static async Task EnsureAnswerAsync(int port, CancellationToken cancellationToken)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var received = 0;
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, port, cancellationToken);
            await socket.SendAsync(Hello, cancellationToken);
            received = await socket
                .ReceiveAsync(new byte[1], cancellationToken)
                .AsTask()
                .WaitAsync(AnswerTimeout, cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            // The message below covers every way of getting no answer.
        }

        if (received == 0)
        {
            throw new CliException(
                ExitCodes.Failed,
                $"HAProxy is registered, but the primary does not answer through port {port}. Open the servers' port to this host, and see 'ham4db status'."
            );
        }
    }

    private async Task LoadAsync(string text, UnixFileMode mode, bool isForced)
    {
        var isChanged = await SystemSetup.WriteAsync(HAProxyConfiguration.MainFile, text, mode);
        if (!isChanged && !isForced)
        {
            return;
        }

        await SystemSetup.RunAsync("haproxy", "-c", "-f", HAProxyConfiguration.MainFile);
        await SystemSetup.StartAsync(Unit, restarts: false);
        await SystemSetup.RunAsync("systemctl", "reload", Unit);

        // The reload only sends a signal.
        await Task.Delay(TimeSpan.FromSeconds(2));
    }
}
