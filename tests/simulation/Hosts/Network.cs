namespace Ham4Db.Simulator.Hosts;

/// <summary>Drops the packets from some hosts to others.</summary>
internal sealed record Cut(IReadOnlyList<Host> From, IReadOnlyList<Host> To, bool IsOneWay = false)
{
    public bool Drops(Host sender, Host receiver) =>
        (From.Contains(sender) && To.Contains(receiver))
        || (!IsOneWay && To.Contains(sender) && From.Contains(receiver));
}

/// <summary>Delivers packets between hosts. A dropped packet is sent again with TCP's backoff, so it can arrive late.</summary>
internal sealed class Network(Scheduler scheduler)
{
    private static readonly TimeSpan FirstRetransmission = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan BetweenSites = TimeSpan.FromMilliseconds(15);
    private static readonly TimeSpan LongestBackoff = TimeSpan.FromSeconds(120);

    public List<Cut> Cuts { get; } = [];

    /// <summary>The number of changes that were dropped and will be sent again.</summary>
    public int LateChanges { get; private set; }

    public bool Passes(Host from, Host to)
    {
        if (!from.Responds || !to.Responds)
        {
            return false;
        }

        foreach (var cut in Cuts)
        {
            if (cut.Drops(from, to))
            {
                return false;
            }
        }

        return true;
    }

    public bool Connects(Host one, Host other) => Passes(one, other) && Passes(other, one);

    /// <param name="arrive">Runs in the receiver's kernel, also if its process is dead or stopped.</param>
    /// <param name="isAbandoned">Ends the retransmissions.</param>
    /// <param name="needsHandshake">The connection is new, so packets must pass in both directions.</param>
    /// <param name="isChange">It counts among <see cref="LateChanges"/>.</param>
    public void Send(
        Host from,
        Host to,
        Action arrive,
        Func<bool>? isAbandoned = null,
        bool needsHandshake = false,
        bool isChange = false
    )
    {
        if (!from.IsOn)
        {
            return;
        }

        var boots = from.Boots;
        var backoff = FirstRetransmission;
        scheduler.Nature.After(DrawLatency(from, to), Attempt);

        void Attempt()
        {
            var isRepeated = backoff > FirstRetransmission;
            LateChanges -= isRepeated && isChange ? 1 : 0;
            if (from.Boots != boots || (isRepeated && isAbandoned?.Invoke() == true))
            {
                return;
            }

            if (needsHandshake ? Connects(from, to) : Passes(from, to))
            {
                arrive();
            }
            else if (backoff < LongestBackoff)
            {
                scheduler.Nature.After(backoff, Attempt);
                backoff *= 2;
                LateChanges += isChange ? 1 : 0;
            }
        }
    }

    /// <summary>Sends a message to a process. It is lost if that process has died.</summary>
    public void Send(Host from, SimProcess to, Action receive, Func<bool>? isAbandoned = null) =>
        Send(from, to.Host, () => to.Post(receive), isAbandoned);

    private TimeSpan DrawLatency(Host from, Host to)
    {
        if ((from.IsUnreliable || to.IsUnreliable) && scheduler.Chance(10))
        {
            return scheduler.Between(200, 4000);
        }

        var isSlow = scheduler.Random.Next(500) == 0;
        var distance =
            from.Distance + to.Distance + (from.IsAtSecondSite == to.IsAtSecondSite ? default : BetweenSites);
        return (isSlow ? scheduler.Between(5, 60) : scheduler.Between(0.1, 0.6)) + distance;
    }
}
