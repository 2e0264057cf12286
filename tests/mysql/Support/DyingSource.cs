using System.Net;
using System.Net.Sockets;
using Ham4Db.Topologies;

namespace Ham4Db.Engines.MySql.Tests.Support;

/// <summary>Stands between a source and its replicas, so that the source can be made to die in the middle of what it sends.</summary>
internal sealed class DyingSource : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly DatabaseServer _source;
    private readonly Task _loop;
    private long _left = long.MaxValue;

    public DyingSource(DatabaseServer source)
    {
        _source = source;
        _listener.Start();
        _loop = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public bool IsDead => Volatile.Read(ref _left) <= 0;

    /// <summary>Lets a replica follow the source from here on.</summary>
    public async Task FollowAsync(DatabaseServer replica, CancellationToken cancellationToken)
    {
        var (change, word, thread) = replica.Flavor.HasOldWords
            ? ("CHANGE MASTER TO", "MASTER", "SLAVE")
            : ("CHANGE REPLICATION SOURCE TO", "SOURCE", "REPLICA");
        await replica.ExecuteAsync($"STOP {thread}", cancellationToken);
        var status = (await replica.QueryRowsAsync($"SHOW {thread} STATUS", cancellationToken))[0];
        var usesGtid = replica.Flavor.IsMariaDb ? status["Using_Gtid"] != "No" : status["Auto_Position"] == "1";
        var position = usesGtid
            ? ""
            : $", {word}_LOG_FILE = '{status[$"Relay_{Cased(word)}_Log_File"]}', {word}_LOG_POS = {status[$"Exec_{Cased(word)}_Log_Pos"]}";
        await replica.ExecuteAsync($"{change} {word}_PORT = {Port}{position}; START {thread}", cancellationToken);
    }

    private static string Cased(string word) => word[0] + word[1..].ToLowerInvariant();

    /// <summary>From now on each replica gets no more than this, and then nothing any more.</summary>
    public void DieAfter(long bytes) => Volatile.Write(ref _left, bytes);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop;
        _listener.Stop();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync(_stop.Token));
            }
        }
        catch (OperationCanceledException)
        {
            // The end of the test.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var server = new TcpClient();
        using (client)
        {
            if (IsDead)
            {
                return;
            }
            try
            {
                await server.ConnectAsync(IPAddress.Loopback, _source.Port, _stop.Token);
                await Task.WhenAny(
                    client.GetStream().CopyToAsync(server.GetStream(), _stop.Token),
                    SendAsync(server.GetStream(), client.GetStream())
                );
            }
            catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
            {
                // One of the ends is gone.
            }
        }
    }

    private async Task SendAsync(NetworkStream from, NetworkStream to)
    {
        var buffer = new byte[4096];
        while (await from.ReadAsync(buffer, _stop.Token) is > 0 and var count)
        {
            var sent = (int)Math.Min(count, Volatile.Read(ref _left));
            if (sent > 0)
            {
                await to.WriteAsync(buffer.AsMemory(0, sent), _stop.Token);
            }
            if (Volatile.Read(ref _left) != long.MaxValue && Interlocked.Add(ref _left, -count) <= 0)
            {
                return;
            }
        }
    }
}
