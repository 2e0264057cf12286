using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Monitoring;

/// <summary>What the prober remembers of one instance between probes. Times are steady where nothing else is said.</summary>
/// <param name="member">The instance as last written.</param>
/// <param name="share">
/// At which part of a polling period regular probes come, 0 to 1. It is the same for all instances of a cluster, which are then compared as they are at one moment and written
/// together, and another for each cluster, so that the fleet is not probed all at once.
/// </param>
public sealed class InstanceProbeState(ClusterMember member, double share)
{
    private static readonly TimeSpan LookCloserEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LookAgainEvery = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PauseOfOurs = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan WatchOpening = TimeSpan.FromMilliseconds(200);
    private const int MostPauses = 3;
    private const int MostPostponed = 10;

    private DateTimeOffset _lookedCloser;
    private DateTimeOffset _lookedAgain;
    private DateTimeOffset? _firstContact;
    private int _pauses;
    private int _postponed;

    /// <summary>The instance as last probed.</summary>
    public ClusterMember Member { get; private set; } = member;

    /// <summary>Address.</summary>
    public InstanceKey Key => Member.Key;

    /// <summary>When the next full probe is due.</summary>
    public DateTimeOffset NextProbe { get; private set; }

    /// <summary>That probe was asked for, or is the first.</summary>
    public bool IsWanted => NextProbe == DateTimeOffset.MinValue;

    /// <summary>Full probes that failed in a row.</summary>
    public int Failures { get; private set; }

    /// <summary>Only its latest probe has failed, and that may merely have been slow.</summary>
    public bool HasTimedOutOnce => Failures == 1 && Member.IsSilent;

    /// <summary>Liveness questions that went unanswered in a row.</summary>
    public int MissedAnswers { get; private set; }

    /// <summary>When it last said that it lives; null where it has not, or was not asked.</summary>
    public DateTimeOffset? AnsweredAt { get; private set; }

    /// <summary>This process has discovered it or probed it successfully.</summary>
    public bool WasProbed { get; set; }

    /// <summary>This process has been in contact for long enough to open the connection that shows a shutdown.</summary>
    public bool IsWatched { get; private set; }

    /// <summary>Whether its receiver makes progress.</summary>
    public ReceiverStall Stall { get; } = new();

    /// <summary>How far away it is.</summary>
    public ProbeLatency Latency { get; } = new(member.Patience);

    /// <summary>When its snapshot was last known to be current; null if that is unknown.</summary>
    public DateTimeOffset? ConfirmedAt { get; set; }

    /// <summary>Whether it may have restarted since its snapshot was taken.</summary>
    public UnprobedRestart Restart { get; private set; } = new(member.Key.Engine);

    /// <summary>The present outage; null while it answers pings.</summary>
    public OutageState? Outage { get; private set; }

    /// <summary>When its replicas may next be asked whether it hangs; null when they were not since it last answered.</summary>
    public DateTimeOffset? NextHangCheck { get; set; }

    /// <summary>When it last failed to reconnect on request, which may have left its receiver stopped.</summary>
    public DateTimeOffset? ReconnectFailedAt { get; set; }

    /// <summary>When a request to stop its receiver may last have been on its way.</summary>
    public DateTimeOffset? StopPendingAt { get; set; }

    /// <summary>When its present series of partly answered probes began, by the monotonic clock.</summary>
    public DateTimeOffset? StuckSince { get; set; }

    /// <summary>When the present trouble began: the first question that went unanswered was asked (UTC).</summary>
    public DateTimeOffset? TroubleSince { get; private set; }

    /// <summary>How it was before a start of which it cannot be told yet whether something was lost at it; null when there is none.</summary>
    public ClusterMember? Unjudged { get; private set; }

    /// <summary>It answered the last full probe, and it is known with what it started.</summary>
    public bool IsJudged { get; private set; }

    /// <summary>What was last written of it to the store; null before the first time.</summary>
    public StoredMember? Written { get; set; }

    /// <summary>Takes whether it could be told what was lost at its start. One that refuses the question for good is not asked for ever.</summary>
    /// <param name="before">How it was before it started.</param>
    /// <param name="isTold">Whether it could.</param>
    public void Judge(ClusterMember before, bool isTold)
    {
        _postponed = isTold ? 0 : _postponed + 1;
        Unjudged = isTold || _postponed >= MostPostponed ? null : before;
    }

    /// <summary>Forgets how it was, as if it had just been discovered.</summary>
    public void BeginAnew(ClusterMember discovered) => (Member, Unjudged) = (discovered, null);

    /// <summary>Makes a full probe due now.</summary>
    public void ProbeSoon() => NextProbe = DateTimeOffset.MinValue;

    /// <summary>Makes a full probe due now, or in a moment if the last request was a moment ago.</summary>
    public void LookAgain(DateTimeOffset now)
    {
        var earliest = _lookedAgain + LookAgainEvery;
        if (now < earliest)
        {
            NextProbe = NextProbe < earliest ? NextProbe : earliest;
            return;
        }
        _lookedAgain = now;
        ProbeSoon();
    }

    /// <summary>Records the outcome of a full probe. A dead instance is probed with a backoff, so that it does not delay the others.</summary>
    public void Record(ClusterMember member, bool succeeded, DateTimeOffset now, TimeSpan poll, TimeSpan maxBackOff)
    {
        Member = member;
        Failures = succeeded ? 0 : Failures + 1;
        IsJudged = succeeded && Unjudged is null;
        if (succeeded)
        {
            TroubleSince = null;
            ConfirmedAt = now;
            WasProbed = true;
            NoteContact(now);
            Restart = new UnprobedRestart(Key.Engine);
        }
        NextProbe = succeeded
            ? Regular(now, poll)
            : now + (Failures <= 3 ? poll : BackOff.After(Failures - 2, poll, maxBackOff));
    }

    /// <summary>
    /// Whether an answer that did not come in time says nothing, because we were not there to read it: this process had no processor for longer than any server may take.
    /// Three in a row count nevertheless, so that a busy manager still notices a death.
    /// </summary>
    /// <param name="took">From the question until we were told that its time was over.</param>
    /// <param name="allowed">Its time.</param>
    public bool IsLocalStall(TimeSpan took, TimeSpan allowed)
    {
        if (took < allowed + PauseOfOurs || _pauses >= MostPauses)
        {
            _pauses = 0;
            return false;
        }

        _pauses++;
        return true;
    }

    /// <summary>Leaves a full probe out: the next is the regular one.</summary>
    public void Skip(DateTimeOffset now, TimeSpan poll) => NextProbe = Regular(now, poll);

    // The first regular moment that is half a period away or more: after one that was out of turn the next comes within half a period to one and a half.
    private DateTimeOffset Regular(DateTimeOffset now, TimeSpan poll)
    {
        var offset = (long)(poll.Ticks * share);
        var periods = (now.UtcTicks + (poll.Ticks / 2) - offset + poll.Ticks - 1) / poll.Ticks;
        return new DateTimeOffset((periods * poll.Ticks) + offset, TimeSpan.Zero);
    }

    /// <summary>Counts an unanswered question.</summary>
    /// <param name="asked">When it was asked (UTC).</param>
    /// <param name="now">The time.</param>
    /// <returns>Whether it is time to look closer.</returns>
    public bool Miss(DateTimeOffset asked, DateTimeOffset now)
    {
        MissedAnswers++;
        TroubleSince ??= asked;
        if (MissedAnswers > 3 && now - _lookedCloser < LookCloserEvery)
        {
            return false;
        }
        _lookedCloser = now;
        return true;
    }

    /// <summary>Counts an answered ping.</summary>
    public void Answered(DateTimeOffset now)
    {
        (MissedAnswers, AnsweredAt, NextHangCheck) = (0, now, null);
        NoteContact(now);
    }

    /// <summary>Begins, continues or ends the outage by the answer to a ping.</summary>
    /// <param name="answer">The answer.</param>
    /// <param name="asked">When the ping was sent.</param>
    public void NotePing(LivenessOutcome answer, DateTimeOffset asked)
    {
        Restart.Note(answer);

        // A server that rejects our login is not silent. One that says that it is starting is not back yet.
        if (answer.Failure is not { } failure || (answer.IsAlive && !failure.IsRestarting))
        {
            Outage = null;
            return;
        }

        Outage ??= new OutageState(asked);
        Outage.Note(failure, asked);
    }

    private void NoteContact(DateTimeOffset now)
    {
        _firstContact ??= now;
        IsWatched = now - _firstContact >= WatchOpening;
    }
}
