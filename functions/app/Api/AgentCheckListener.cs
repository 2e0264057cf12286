using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Work;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Api;

/// <summary>
/// Answers HAProxy's <c>agent-check</c> with <c>up</c> or <c>down</c>. If the answer is not known, the connection is
/// closed in silence, and HAProxy leaves the server as it is.
/// </summary>
internal sealed class AgentCheckListener(
    RoleChecks checks,
    BackgroundTasks background,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<AgentCheckListener> logger
) : BackgroundService
{
    private const int MaxRequestBytes = 512;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _slots = new(512);
    private TcpListener? _listener;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _listener = new TcpListener(IPEndPoint.Parse(options.HAProxyAgentCheckAddress));
        try
        {
            _listener.Start();
        }
        catch (SocketException exception)
        {
            throw new IOException(
                $"Cannot listen on HAProxyAgentCheckAddress {options.HAProxyAgentCheckAddress}: {exception.Message}.",
                exception
            );
        }

        return base.StartAsync(cancellationToken);
    }

    public override void Dispose()
    {
        base.Dispose();
        _listener?.Dispose();
        _slots.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            await _slots.WaitAsync(stoppingToken);
            try
            {
                var socket = await _listener!.AcceptSocketAsync(stoppingToken);
                background.Observe(Task.Run(() => ServeAsync(socket), CancellationToken.None));
            }
            catch (SocketException)
            {
                _slots.Release();
                await Task.Delay(AcceptPause, time, stoppingToken);
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var deadline = new CancellationTokenSource(Timeout, time);
        try
        {
            var request = await ReadLineAsync(socket, deadline.Token);
            var check = await AnswerAsync(request, deadline.Token);
            if (check?.Verdict is { } isUp)
            {
                await socket.SendAsync(Encoding.ASCII.GetBytes(isUp ? "up\n" : "down\n"), deadline.Token);
            }
        }
        catch (Exception exception)
        {
            RoutingLog.NotAnswered(logger, exception);
        }
        finally
        {
            socket.Dispose();
            _slots.Release();
        }
    }

    private async Task<RoleCheck?> AnswerAsync(string request, CancellationToken cancellationToken)
    {
        var parts = request.Split(" cluster=", 2, StringSplitOptions.TrimEntries);
        var cluster = parts.ElementAtOrDefault(1);
        return parts[0].Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) switch
        {
            ["primary", var address] => await checks.IsPrimaryAsync(address, cluster, engine: null, cancellationToken),
            ["replica", var address] => await checks.IsReplicaAsync(
                address,
                cluster,
                engine: null,
                options.ReasonableReplicationLagSeconds,
                cancellationToken
            ),
            ["replica", var address, var text]
                when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var lag) =>
                await checks.IsReplicaAsync(address, cluster, engine: null, lag, cancellationToken),
            _ => null,
        };
    }

    private static async Task<string> ReadLineAsync(Socket socket, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxRequestBytes];
        var length = 0;
        while (length < buffer.Length)
        {
            var read = await socket.ReceiveAsync(buffer.AsMemory(length), cancellationToken);
            length += read;
            var end = Array.IndexOf(buffer, (byte)'\n');
            if (end >= 0 || read == 0)
            {
                return Encoding.UTF8.GetString(buffer, 0, Math.Max(end, 0));
            }
        }

        return "";
    }
}
