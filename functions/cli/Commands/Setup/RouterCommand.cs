using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ham4Db.Cli.Client;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Api;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary><c>router add</c>: configures HAProxy on this host for a cluster, and registers it.</summary>
internal static class RouterCommand
{
    private const string Unit = "haproxy.service";

    // A PostgreSQL server answers this request for TLS, and a MySQL server speaks first.
    private static readonly byte[] Hello = [0, 0, 0, 8, 4, 210, 22, 47];
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);

    public static Command Create(CliEnvironment environment)
    {
        var cluster = TextArgument.Create("cluster", "The name from 'ham4db create' or 'ham4db protect'.");
        var haproxy = new Option<bool>("--haproxy")
        {
            Description = "The router is HAProxy, which must be installed.",
            Required = true,
        };
        var manager = new Option<string>("--manager")
        {
            Description = "A running manager.",
            HelpName = "host:port",
            Required = true,
        };
        var token = JoinOptions.Token("ham4db token");
        var address = ManagerInstallation.AddressOption();
        var port = new Option<int?>("--port")
        {
            Description =
                "Where applications reach the primary; the next port leads to the replicas. Default: from 5000.",
        };
        var add = new Command("add", "Configure HAProxy on this host for a cluster, register it, and test it.")
        {
            cluster,
            haproxy,
            manager,
            token,
            address,
            port,
        };
        add.SetAction(
            async (parsed, cancellationToken) =>
            {
                var request = new JsonObject
                {
                    ["token"] = JoinOptions.TokenOf(parsed.GetValue(token), environment),
                    ["name"] = ManagerInstallation.NameOf(parsed.GetValue(address)),
                    ["cluster"] = parsed.GetRequiredValue(cluster),
                    ["port"] = parsed.GetValue(port),
                    ["adminPort"] = HAProxyConfiguration.AdminPort,
                };
                SystemSetup.EnsureRootAndSystemd("ham4db router add");
                await environment.Output.WriteLineAsync(
                    await AddAsync(parsed.GetRequiredValue(manager), request, environment.Time, cancellationToken),
                    CancellationToken.None
                );
                return ExitCodes.Ok;
            }
        );
        return new("router", "Set up a router for a cluster.") { add };
    }

    private static async Task<string> AddAsync(
        string manager,
        JsonObject request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var before = await SystemSetup.ReadAsync(HAProxyConfiguration.MainFile)
            ?? throw new CliException(
                ExitCodes.Refused,
                $"There is no {HAProxyConfiguration.MainFile}. Install the package haproxy first."
            );
        var present = HAProxyConfiguration.ClustersIn(before);
        var host = await RouterHost.InspectAsync($"{request["name"]}", cancellationToken);
        var listening = RouterHost.FindListening();
        var ports = new RouterPorts(before, listening);
        request["port"] = ports.Choose($"{request["cluster"]}", (int?)request["port"]);
        var (client, _) = await JoinClient.OpenAsync(manager, $"{request["token"]}", cancellationToken);
        using var closing = client;
        var certificate = await SystemSetup.ReadAsync(HAProxyConfiguration.CertificateFile)
            ?? NewCertificate(time.GetUtcNow());
        using var own = X509Certificate2.CreateFromPem(certificate);
        request["fingerprint"] = own.GetCertHashString(HashAlgorithmName.SHA256);
        var clusters = (await client.SendAsync("join/router?dryRun=true", request, cancellationToken)).Deserialize<
            List<RoutedClusterView>
        >(ApiJson.Options)!;
        var (name, port) = (clusters[0].Name, clusters[0].Port);
        ports.EnsureFree(name, port);
        await SystemSetup.WriteAsync(HAProxyConfiguration.CertificateFile, certificate, SystemSetup.Private);
        var hasNewAuthority = await SystemSetup.WriteAsync(
            HAProxyConfiguration.AuthorityFile,
            client.Authority,
            SystemSetup.ForAll
        );
        await SystemSetup.WriteAsync(HAProxyConfiguration.ScriptFile, HAProxyConfiguration.Script, SystemSetup.ForAll);
        var merged = HAProxyConfiguration.Merge(before, clusters, host);
        var mode = OperatingSystem.IsWindows() ? default : File.GetUnixFileMode(HAProxyConfiguration.MainFile);
        try
        {
            await LoadAsync(merged, mode, isForced: hasNewAuthority || !listening.Contains(port));
            await client.SendAsync("join/router", request, cancellationToken);
        }
        catch (JoinException) when (merged != before)
        {
            await LoadAsync(before, mode, isForced: false);
            throw;
        }

        await EnsureAnswerAsync(port, cancellationToken);
        var unknown = present
            .Select(cluster => cluster.Name)
            .Except(clusters.Select(cluster => cluster.Name))
            .Select(other =>
                $"The managers do not know this router for {other}. Run 'ham4db router add {other} --haproxy' too."
            );
        return string.Join(
            '\n',
            unknown.Prepend(
                $"HAProxy {(merged == before ? "already serves" : "serves")} {name}: the primary at {request["name"]}:{port}, and the replicas at port {port + 1}."
            )
        );
    }

    private static async Task LoadAsync(string text, UnixFileMode mode, bool isForced)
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

    // Managers accept only this certificate, so it needs no CA and no renewal.
    private static string NewCertificate(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest(
            "CN=Ham4Db router",
            key,
            HashAlgorithmName.SHA256
        ).CreateSelfSigned(now.AddDays(-1), now.AddYears(20));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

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
}
