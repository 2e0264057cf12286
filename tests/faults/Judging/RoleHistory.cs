using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>Derives reigns, promotions and fences from the servers' own answers, without asking the product.</summary>
internal sealed class RoleHistory(string firstPrimary, Story story)
{
    private readonly Lock _lock = new();
    private readonly List<Reign> _endedReigns = [];
    private readonly Dictionary<string, Reign> _reigns = [];
    private readonly List<Following> _endedFollowings = [];
    private readonly Dictionary<string, Following> _followings = [];
    private readonly List<Promotion> _promotions = [];
    private readonly List<Fence> _fences = [];
    private readonly Dictionary<string, (Sight Sight, int WritableStarts)> _last = [];
    private readonly Dictionary<string, TimeSpan> _askedAt = [];
    private TimeSpan _appointedAt;

    /// <summary>The host that has the primary role, whether or not it is up.</summary>
    public string Primary { get; private set; } = firstPrimary;

    /// <summary>The hosts that accept writes as a primary now.</summary>
    public IReadOnlyList<string> Writers
    {
        get
        {
            lock (_lock)
            {
                return [.. _reigns.Keys];
            }
        }
    }

    /// <summary>The host that a server is receiving from now; empty for none.</summary>
    public string SourceOf(string server)
    {
        lock (_lock)
        {
            return _followings.GetValueOrDefault(server)?.Source ?? "";
        }
    }

    public RoundFacts AddTo(RoundFacts facts)
    {
        lock (_lock)
        {
            return facts with
            {
                Reigns = [.. _endedReigns, .. _reigns.Values],
                Followings = [.. _endedFollowings, .. _followings.Values],
                Promotions = [.. _promotions.Select(promotion => promotion.DateBy(facts.Acknowledged))],
                Fences = [.. _fences],
            };
        }
    }

    /// <summary>The lab has made a server the primary with SQL. The product may undo that before the next look.</summary>
    public void Appoint(string server, TimeSpan at)
    {
        lock (_lock)
        {
            _promotions.RemoveAll(promotion => promotion.To == server && promotion.At > at - Rules.SilenceError);
            _promotions.Add(new Promotion(_promotions.LastOrDefault()?.To ?? Primary, server, at, IsByOperator: true));
            _last[server] = (new Sight(ServerStatus.Primary, ""), _last.GetValueOrDefault(server).WritableStarts);
            _appointedAt = at;
            Primary = server;
        }
    }

    /// <summary>A server did not answer.</summary>
    public void Miss(string server)
    {
        lock (_lock)
        {
            EndReign(server);
            EndFollowing(server);
        }
    }

    /// <param name="server">Its host.</param>
    /// <param name="sight">What it said.</param>
    /// <param name="question">From the question to the answer.</param>
    /// <param name="writableStarts">How often the lab has started it writable.</param>
    public void See(string server, Sight sight, Span question, int writableStarts)
    {
        lock (_lock)
        {
            if (question.From < _appointedAt)
            {
                return;
            }
            var isKnown = _last.TryGetValue(server, out var last);
            _last[server] = (sight, writableStarts);
            if (sight != last.Sight)
            {
                story.Tell(
                    $"{server} is {sight.Status}{(sight.Source.Length > 0 ? $", receiving from {sight.Source}" : "")}"
                );
            }
            if (isKnown && last.WritableStarts == writableStarts)
            {
                NoteChange(server, last.Sight.Status, sight.Status, question.To);
            }
            _askedAt[server] = question.From;
            NoteReign(server, sight, question);
            NoteFollowing(server, sight, question);
        }
    }

    private static bool IsPrimary(ServerStatus status) => status is ServerStatus.Primary or ServerStatus.Waiting;

    private void NoteChange(string server, ServerStatus before, ServerStatus now, TimeSpan at)
    {
        if (server != Primary && !IsPrimary(before) && IsPrimary(now))
        {
            _promotions.Add(new Promotion(Primary, server, at) { NotBefore = _askedAt.GetValueOrDefault(server, at) });
            Primary = server;
        }
        else if (server == Primary && IsPrimary(before) && !IsPrimary(now))
        {
            _fences.Add(new Fence(server, at));
        }
    }

    private void NoteReign(string server, Sight sight, Span question)
    {
        if (sight.Status != ServerStatus.Primary)
        {
            EndReign(server);
            return;
        }
        var from = _reigns.GetValueOrDefault(server)?.Sure.From ?? question.To;
        _reigns[server] = new Reign(server, new Span(from, question.From));
    }

    private void NoteFollowing(string server, Sight sight, Span question)
    {
        if (_followings.GetValueOrDefault(server)?.Source != sight.Source)
        {
            EndFollowing(server);
        }
        if (sight.Source.Length > 0)
        {
            var from = _followings.GetValueOrDefault(server)?.Span.From ?? question.From;
            _followings[server] = new Following(server, sight.Source, new Span(from, question.To));
        }
    }

    private void EndReign(string server)
    {
        if (_reigns.Remove(server, out var ended))
        {
            _endedReigns.Add(ended);
        }
    }

    private void EndFollowing(string server)
    {
        if (_followings.Remove(server, out var ended))
        {
            _endedFollowings.Add(ended);
        }
    }
}
