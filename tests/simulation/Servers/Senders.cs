namespace Ham4Db.Simulator.Servers;

/// <summary>The source's side of replication: dump threads, or WAL senders.</summary>
internal sealed class Senders(Server server)
{
    private SimProcess? _sendingSoon;

    /// <summary>A replica that is cut off stays in this list until the source's own timeout.</summary>
    public List<Link> Links { get; } = [];

    private World World => server.World;

    private TimeSpan HeartbeatPeriod => TimeSpan.FromSeconds(server.Setup.ReceiverTimeoutSeconds / 2.0);

    private TimeSpan Timeout =>
        TimeSpan.FromSeconds(server.Setup.IsMySqlFamily ? 60 : server.Setup.ReceiverTimeoutSeconds);

    public Link? Admit(Server replica)
    {
        if (!server.Admits(replica) || server.FindStreamStart(replica) is not { } start)
        {
            return null;
        }

        var link = new Link(server, replica, start);
        Links.RemoveAll(old => old.Replica == replica);
        Links.Add(link);
        return link;
    }

    /// <summary>The replica is ready for the stream.</summary>
    public void Begin(Link link)
    {
        link.IsBusy = false;
        server.OnAdmitted(link);
        server.Settle();
        Send(link);
    }

    /// <summary>Sending is a step of its own, so that a crash can leave a logged commit unsent.</summary>
    public void SendSoon()
    {
        if (_sendingSoon == server.Process || Links.Count == 0)
        {
            return;
        }

        _sendingSoon = server.Process;
        server.Process.After(World.Scheduler.Between(0.05, 1), SendNews);
    }

    public void Check()
    {
        for (var i = Links.Count - 1; i >= 0; i--)
        {
            var link = Links[i];
            var silence = World.Now - link.SourceHeardAt;
            if (link.IsBusy && silence > Timeout)
            {
                Close(link);
            }
            else if (silence > HeartbeatPeriod)
            {
                Send(link);
            }
        }
    }

    public void Close(Link link)
    {
        Links.Remove(link);
        World.Network.Send(server.Host, link.ReplicaProcess, () => link.Replica.Receiver.OnClosed(link));
    }

    public void CloseAll() => Links.ToList().ForEach(Close);

    private void SendNews()
    {
        _sendingSoon = null;
        foreach (var link in Links)
        {
            if (link.Next < server.Log.Count)
            {
                Send(link);
            }
        }
    }

    // Without entries, this is a heartbeat.
    private void Send(Link link)
    {
        if (link.IsBusy || !Links.Contains(link))
        {
            return;
        }

        var end = server.Log.Count;
        var entries = server.Log.GetRange(link.Next, end - link.Next);
        link.IsBusy = true;
        link.Next = end;
        link.SourceHeardAt = World.Now;
        World.Network.Send(server.Host, link.Replica.Host, () => Arrive(link, entries, end), () => link.IsClosed);
    }

    private void Arrive(Link link, List<Entry> entries, int end)
    {
        if (link.IsClosed)
        {
            World.Network.Send(link.Replica.Host, link.SourceProcess, () => Links.Remove(link));
            return;
        }

        link.ReplicaProcess.Post(() =>
        {
            if (link.Replica.Receiver.TryTake(link, entries, end))
            {
                World.Network.Send(link.Replica.Host, link.SourceProcess, () => OnResponse(link, entries.Count, end));
            }
        });
    }

    private void OnResponse(Link link, int count, int end)
    {
        link.IsBusy = false;
        link.SourceHeardAt = World.Now;
        if (count > 0 && link.Acknowledges)
        {
            link.Acknowledged = end;
            server.Settle();
        }

        if (link.Next < server.Log.Count)
        {
            Send(link);
        }
    }
}
