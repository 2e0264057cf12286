namespace Ham4Db.Simulator.Servers;

/// <summary>The replica's side of replication: the I/O thread, or the WAL receiver.</summary>
internal sealed class Receiver(Server server)
{
    private TimeSpan _nextAttempt;
    private int _attempt;
    private bool _isConnecting;

    /// <summary>It stays after the source has gone silent, until the timeout.</summary>
    public Link? Link { get; private set; }

    public bool IsConnected => Link is not null;

    /// <summary>The last attempt to connect failed.</summary>
    public bool HasFailed { get; private set; }

    public TimeSpan HeardAt { get; private set; }

    private World World => server.World;

    private TimeSpan Timeout => TimeSpan.FromSeconds(server.Setup.ReceiverTimeoutSeconds);

    public void Check()
    {
        if (Link is not null && World.Now - HeardAt > Timeout)
        {
            Reconnect();
        }
        else if (World.Now >= _nextAttempt)
        {
            Connect();
        }
    }

    public void Reconnect()
    {
        Disconnect();
        Connect();
    }

    /// <returns>Whether it was waiting for its next attempt.</returns>
    public bool Wake()
    {
        var wasWaiting = Link is null && !_isConnecting;
        Connect();
        return wasWaiting;
    }

    public void Disconnect()
    {
        _attempt++;
        _isConnecting = false;
        HasFailed = false;
        _nextAttempt = World.Now;
        if (Link is { } link)
        {
            Link = null;
            Close(link);
        }
    }

    public void OnClosed(Link link)
    {
        if (link == Link)
        {
            Reconnect();
        }
    }

    public bool TryTake(Link link, IReadOnlyList<Entry> entries, int end)
    {
        if (link != Link)
        {
            return false;
        }

        HeardAt = World.Now;
        World.ReplicatedRows.UnionWith(entries.Select(entry => entry.Row));
        server.Receive(link, entries, end);
        return true;
    }

    private void Connect()
    {
        if (
            Link is not null
            || _isConnecting
            || server.Phase != ServerPhase.Running
            || server.WantedSource is not { } source
        )
        {
            return;
        }

        _isConnecting = true;
        World.Scheduler.Observe(ConnectAsync(source, ++_attempt));
    }

    private async Task ConnectAsync(Server source, int attempt)
    {
        server.Process.Connections.Clear();
        var reply = await new Call<Link?>(World.Network, server.Process, source).SendAsync(
            answer => answer(attempt == _attempt ? source.Senders.Admit(server) : null),
            Timeout,
            CancellationToken.None
        );
        if (attempt != _attempt)
        {
            Close(reply.Value);
            return;
        }

        _isConnecting = false;
        HasFailed = reply.Value is null;
        _nextAttempt = World.Now + server.ConnectRetry;
        if (reply.Value is { } link)
        {
            Link = link;
            HeardAt = World.Now;
            server.OnConnected(link);
            World.Tell($"  {server} replicates from {source}");
            World.Network.Send(server.Host, link.SourceProcess, () => source.Senders.Begin(link));
        }
        else if (reply.Failure is null && source.Admits(server))
        {
            server.OnRefused();
        }
    }

    private void Close(Link? link)
    {
        if (link is null)
        {
            return;
        }

        link.IsClosed = true;
        World.HasChanged = true;
        World.Network.Send(server.Host, link.SourceProcess, () => link.Source.Senders.Links.Remove(link));
    }
}
