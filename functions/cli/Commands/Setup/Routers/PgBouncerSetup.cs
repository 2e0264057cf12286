using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;
using Ham4Db.Core.Model;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Publishing;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>Runs a PgBouncer of its own for a cluster, because the managers switch a whole process to another file.</summary>
internal sealed partial class PgBouncerSetup(RouterOrder order) : IRouterSetup
{
    private const string Program = "pgbouncer";
    private const string StockUnit = "pgbouncer.service";

    // Earlier versions can neither look up passwords in one database nor pool prepared statements.
    private static readonly Version Oldest = new(1, 21);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly PgBouncerConfiguration _files = new(order.Cluster);

    public string Name => "PgBouncer";

    public string Unit => _files.Unit;

    public string JoinPath => "join/pgbouncer";

    [GeneratedRegex(@"[0-9]{1,3}\.[0-9]{1,3}", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex VersionPattern { get; }

    public async Task CheckHostAsync(CancellationToken cancellationToken)
    {
        if (order.Port is < 1 or >= ushort.MaxValue)
        {
            throw new CliException(ExitCodes.Usage, $"--port must be from 1 to {ushort.MaxValue - 1}.");
        }

        var (code, banner) = await SystemSetup.TryAsync(new(Program, ["--version"]));
        if (code != 0)
        {
            throw new CliException(
                ExitCodes.Refused,
                "PgBouncer is not installed. Install the package pgbouncer first."
            );
        }

        if (Version.TryParse(VersionPattern.Match(banner).Value, out var version) && version < Oldest)
        {
            throw new CliException(
                ExitCodes.Refused,
                $"This host has PgBouncer {version}, and the command needs {Oldest} or later. The PostgreSQL project's repositories have it."
            );
        }
    }

    public async Task<AddedRouter> AddAsync(JoinClient manager, CancellationToken cancellationToken)
    {
        var present = PgBouncerConfiguration.PortIn(await SystemSetup.ReadAsync(_files.CommonFile));
        var port = order.Port ?? present ?? PgBouncerConfiguration.DefaultPort;
        var replacesStock = port == PgBouncerConfiguration.DefaultPort && await IsStockServiceUnusedAsync();
        if (port != present && !replacesStock)
        {
            EnsureFree(port);
        }

        var answer = await manager.SendAsync(
            "join/pgbouncer-account",
            new() { ["token"] = order.Token, ["cluster"] = order.Cluster },
            cancellationToken
        );
        var account = answer.Deserialize<PoolerAccountView>(ApiJson.Options)!;
        var certificate = await order.ReadOrCreateCertificateAsync(_files.CertificateFile);
        var isChanged = await WriteAsync(account, certificate, port);
        if (replacesStock)
        {
            await SystemSetup.RunAsync("systemctl", "disable", "--quiet", "--now", StockUnit);
        }

        await StartAsync(port, restarts: port != present, isChanged, cancellationToken);
        var request = order.ToRequest(port, port, certificate);
        await manager.SendAsync(JoinPath, request, cancellationToken);
        await EnsureLookupAsync(port, account.Password, certificate, cancellationToken);
        string[] notes = replacesStock ? [$"{StockUnit} had no databases, and is disabled to free its port."] : [];
        return new(request, port, isChanged, notes);
    }

    public string Describe(string host, int port) => $"the primary at {host}:{port}";

    // Debian starts it at the installation.
    private static async Task<bool> IsStockServiceUnusedAsync() =>
        await SystemSetup.ReadAsync(PgBouncerConfiguration.StockFile) is { } text
        && !PgBouncerConfiguration.HasDatabases(text)
        && await SystemSetup.TryAsync(new("systemctl", ["is-active", "--quiet", StockUnit])) is (0, _);

    private static void EnsureFree(int port)
    {
        var listening = RouterHost.FindListening();
        if (listening.Contains(port))
        {
            var free = Enumerable.Range(port, ushort.MaxValue).First(other => !listening.Contains(other));
            throw new CliException(
                ExitCodes.Refused,
                $"Another program listens on port {port}. Free it, or add --port {free}."
            );
        }
    }

    // PgBouncer refuses to run as root, and each distribution has another account for it.
    private static async Task<string> FindAccountAsync()
    {
        var user = await SystemSetup.RunAsync("systemctl", "show", "--value", "--property=User", StockUnit);
        return user is not ("" or "root")
            ? user
            : throw new CliException(
                ExitCodes.Refused,
                $"There is no {StockUnit} with an account for PgBouncer. Install the package pgbouncer."
            );
    }

    private static InstanceKey ParseServer(string address) =>
        RouterText.TryParseAddress(address, 0, out var server) && RouterText.IsPlain(server.Host)
            ? server
            : throw new JoinException("The manager has named a server that no configuration can hold.");

    private static async Task<string?> TryLookUpAsync(PgBouncerAdmin admin, CancellationToken cancellationToken)
    {
        try
        {
            await using var client = await PgBouncerConsole.ConnectAsync(admin, cancellationToken);
            await client.LogInAsync(admin.User, admin.Password, PoolerAccount.Name, cancellationToken);
            await client.RunAsync([$"SELECT 1 FROM {PoolerAccount.Logins} LIMIT 1"], cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is RouterException or IOException or SocketException)
        {
            return exception.Message;
        }
    }

    /// <returns>Whether anything has changed.</returns>
    private async Task<bool> WriteAsync(PoolerAccountView account, string certificate, int port)
    {
        var user = await FindAccountAsync();
        var service = PgBouncerConfiguration.Service(SystemSetup.Find(Program)!, user);
        var users = PgBouncerConfiguration.Users(account.Password);
        var own = await SystemSetup.ReadAsync(_files.OwnFile) ?? PgBouncerConfiguration.OwnSettings;
        var isChanged = await SystemSetup.WriteAsync(PgBouncerConfiguration.UnitFile, service, SystemSetup.ForAll);
        isChanged |= await SystemSetup.WriteAsync(_files.CertificateFile, certificate, SystemSetup.Private, user);
        isChanged |= await SystemSetup.WriteAsync(_files.UsersFile, users, SystemSetup.Private, user);
        isChanged |= await SystemSetup.WriteAsync(_files.OwnFile, own, SystemSetup.ForAll);
        foreach (var (path, text) in _files.Files([.. account.Servers.Select(ParseServer)], port))
        {
            isChanged |= await SystemSetup.WriteAsync(path, text, SystemSetup.ForAll);
        }

        return isChanged;
    }

    private async Task StartAsync(int port, bool restarts, bool isChanged, CancellationToken cancellationToken)
    {
        // A process that has only just started would die of the signal.
        var wasListening = RouterHost.FindListening().Contains(port);
        await SystemSetup.StartAsync(Unit, restarts);
        if (isChanged && wasListening && !restarts)
        {
            await SystemSetup.RunAsync("systemctl", "reload", Unit);
        }

        var waited = Stopwatch.StartNew();
        do
        {
            await Task.Delay(Pause, cancellationToken);
        } while (!RouterHost.FindListening().Contains(port) && waited.Elapsed < Patience);

        if (!RouterHost.FindListening().Contains(port))
        {
            throw new CliException(ExitCodes.Failed, $"PgBouncer has not started. See 'journalctl -u {Unit}'.");
        }
    }

    // Every login of an application needs this query, and a manager first has to point PgBouncer at the primary.
    private async Task EnsureLookupAsync(
        int port,
        string password,
        string certificate,
        CancellationToken cancellationToken
    )
    {
        var admin = new PgBouncerAdmin
        {
            Address = $"127.0.0.1:{port}",
            User = PoolerAccount.Name,
            Password = password,
            CAFile = _files.CertificateFile,
            Fingerprint = RouterOrder.FingerprintOf(certificate),
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience);
        var problem = "the primary does not respond";
        try
        {
            while (await TryLookUpAsync(admin, limit.Token) is { } failure)
            {
                problem = failure;
                await Task.Delay(Pause, limit.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CliException(
                ExitCodes.Failed,
                $"PgBouncer is registered, but cannot look up passwords: {SafeText.Clean(problem)}. Open the servers' port to this host, let pg_hba.conf admit {PoolerAccount.Name} from here, and upgrade the agents."
            );
        }
    }
}
