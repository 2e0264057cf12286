using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Fencing;

/// <summary>A primary's right to accept writes. Either all managers or half of its witnesses renew it.</summary>
/// <remarks>
/// A manager that replaces the primary withholds the lease and stops the receivers of more than half of the witnesses,
/// so neither renewal is possible afterward. An answer counts from the time of its request, so a late one extends nothing.
/// </remarks>
internal sealed class WriteLease(AgentOptions options, StoredLease stored, TimeProvider time)
{
    private static readonly TimeSpan UnreachedAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TimeToSuspend = TimeSpan.FromMilliseconds(200);

    private readonly long _startedAt = time.GetTimestamp();
    private readonly Lock _lock = new();
    private readonly Dictionary<Uri, (long AskedAt, LeaseTerms? Terms)> _answers = [];
    private readonly Dictionary<string, long> _confirmations = [];
    private readonly Dictionary<string, long> _relayed = [];
    private readonly Dictionary<string, string?> _processes = [];
    private readonly Dictionary<string, (string Digest, long Since)> _sources = [];
    private long _revokedAt = long.MinValue;

    public StoredLease State { get; private set; } =
        options.Fencing.UsesLease
            ? stored
            : stored with
            {
                Witnesses = [],
                HasStandbySite = false,
                AwaitsManager = false,
            };

    /// <summary>Whether the server must hold the lease to accept writes.</summary>
    public bool IsRequired => State.Witnesses.Count > 0 || State.AwaitsManager;

    /// <summary>The witnesses, and the replicas that may become witnesses.</summary>
    public IReadOnlyList<(string Name, string Agent)> Peers =>
        [
            .. Grants
                .SelectMany(terms => terms.Replicas ?? [])
                .Where(replica => replica.Counts)
                .Select(replica => (replica.Name, replica.Agent))
                .Concat(State.Witnesses.Select(witness => (witness.Name, witness.Agent)))
                .DistinctBy(peer => peer.Name),
        ];

    /// <summary>The number of witnesses whose confirmation is current.</summary>
    public int Confirmations => ConfirmationsAfter(TimeSpan.Zero);

    /// <summary>
    /// The witnesses whose agents have missed a renewal. The managers ask those replicas instead. An agent that has just
    /// started has no time to wait for a miss, so it names all that it has not heard yet.
    /// </summary>
    public IReadOnlyList<string> LateWitnesses => FindSilent(options.Fencing.Renewal * 2, lastHeard: null);

    /// <summary>The witnesses whose agents have been silent for longer than a restart takes.</summary>
    public IReadOnlyList<string> UnreachedWitnesses => FindSilent(UnreachedAfter, _startedAt);

    public bool Holds => HoldsAfter(TimeSpan.Zero);

    /// <summary>The time after which the lease has expired unless it is renewed, rounded up to a second.</summary>
    public TimeSpan Remaining
    {
        get
        {
            var seconds = (int)Math.Ceiling(options.Fencing.Lease.TotalSeconds);
            while (seconds > 1 && !HoldsAfter(TimeSpan.FromSeconds(seconds - 1)))
            {
                seconds--;
            }
            return TimeSpan.FromSeconds(seconds);
        }
    }

    /// <summary>Every manager that answers knows the server as the primary, and is not replacing it.</summary>
    public bool IsUndisputed => Answers is [_, ..] answers && answers.TrueForAll(Consents);

    /// <summary>A manager says that the server has a successor, and the witnesses do not all contradict it.</summary>
    public bool IsReplaced =>
        Answers.Exists(terms => terms.Verdict == LeaseTerms.Replaced)
        && (State.AwaitsManager || Confirmations < State.Witnesses.Count);

    /// <summary>Another site may be promoted unnoticed: no manager renews the lease, or one that does has lost that site.</summary>
    public bool IsCutOff => IsGranted ? Grants.Exists(terms => terms.HasSilentSite) : Answers.Count < Managers;

    /// <summary>At least one manager knows the server as the primary.</summary>
    public bool IsGranted => Grants.Count > 0;

    /// <summary>No manager that answers knows the server as a primary.</summary>
    public bool IsDisowned =>
        Answers is [_, ..] answers && answers.TrueForAll(terms => terms.Verdict == LeaseTerms.NotPrimary);

    private List<LeaseTerms> Answers => AnswersAfter(TimeSpan.Zero);

    private List<LeaseTerms> Grants => Answers.FindAll(terms => terms.Verdict == LeaseTerms.Granted);

    private bool IsRefused => !Answers.TrueForAll(Consents);

    private int Managers => options.Server.Addresses.Distinct().Count();

    private bool IsUnanimous => Managers > 0 && Grants.Count == Managers;

    /// <summary>Waits for the first renewal of an agent that has just started, or for its refusal.</summary>
    /// <param name="limit">The longest wait.</param>
    /// <param name="firstPoll">The first round of the witnesses, which can outweigh a manager's refusal.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task AwaitFirstRenewalAsync(TimeSpan limit, Task firstPoll, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();

        // A manager can relay a confirmation that is about to expire, and needs two heartbeats for the next one.
        while (
            !HoldsAfter(options.Fencing.Renewal * 2)
            && !(IsRefused && firstPoll.IsCompleted)
            && time.GetElapsedTime(started) < limit
        )
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), time, cancellationToken);
        }
    }

    /// <summary>Lets the answers to all requests so far expire, including those that are on their way.</summary>
    /// <returns>Whether the lease has ended, and <see cref="LeaseGuard"/> has suspended the server.</returns>
    public async Task<bool> TryRevokeAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            // The request may be late, and its failover undone.
            if (Holds && !IsRefused)
            {
                return false;
            }
            _revokedAt = time.GetTimestamp();
        }
        await Task.Delay(TimeToSuspend, time, cancellationToken);
        return State.IsSuspended && !Holds;
    }

    /// <summary>Records a manager's answer. A manager of an earlier release sends no terms.</summary>
    public void HearManager(Uri manager, long askedAt, LeaseTerms? terms)
    {
        lock (_lock)
        {
            _answers[manager] = (askedAt, terms);
            if (terms is not null)
            {
                State = State with { IsOffered = true };
            }
            else if (!State.IsSuspended && _answers.Values.Count(answer => answer.Terms is null) == Managers)
            {
                State = State with { IsOffered = false, Witnesses = [] };
            }

            if (
                terms?.Verdict == LeaseTerms.Granted
                || (terms?.Verdict == LeaseTerms.NotPrimary && !IsRequired && options.Fencing.UsesLease)
            )
            {
                State = State with { HasStandbySite = terms.HasStandbySite };
            }
            var isConfirmed = IsGranted || Answers.Count(Consents) == Managers;
            var needsNoLease = State.Witnesses.Count == 0 && (terms is null || IsDisowned);
            State = State with { AwaitsManager = State.AwaitsManager && !isConfirmed && !needsNoLease };
            foreach (var replica in terms?.Replicas ?? [])
            {
                HearRelayed(replica, askedAt);
            }

            if (State.Witnesses.Any(HasLeft))
            {
                State = State with { Witnesses = [.. State.Witnesses.Where(witness => !HasLeft(witness))] };
            }
        }
    }

    /// <summary>Records the answer of a replica's agent.</summary>
    public void HearReplica(string name, string agent, long askedAt, FollowedSource source)
    {
        lock (_lock)
        {
            // The whole site may have been paused and replaced, which its own replicas cannot know.
            if (State.HasStandbySite && _confirmations.Count > 0 && !Holds && !IsGranted)
            {
                State = State with { AwaitsManager = true };
            }
            var witness = new Witness(name, agent, source.Digest);
            var others = State.Witnesses.Where(other => other.Name != name).ToList();

            if (!_sources.TryGetValue(name, out var last) || last.Digest != source.Digest)
            {
                _sources[name] = (source.Digest, time.GetTimestamp());
            }

            // Another source may be a new name of this server or its successor. Only all managers together can tell, and
            // only in answers from after the change, because a whole failover fits between two heartbeats.
            var mayJoin =
                others.Count == State.Witnesses.Count
                || (
                    IsUnanimous
                    && _answers.All(answer => IsRemoved(answer.Key) || answer.Value.AskedAt >= _sources[name].Since)
                );
            var isCounted = Listings(name).Any(replica => replica.Counts);
            if (source.IsConnected && mayJoin && isCounted && !State.Witnesses.Contains(witness))
            {
                State = State with { Witnesses = [.. others, witness] };
            }

            // A restart undoes the stop of a receiver, so it must not wake a primary that may have a successor by now.
            var mayConfirm =
                !State.IsSuspended
                || IsGranted
                || (IsUndisputed && Answers.Exists(terms => terms.HasCurrentTerm))
                || source.Process == _processes.GetValueOrDefault(name, source.Process);
            if (State.Witnesses.Contains(witness) && mayConfirm)
            {
                _confirmations[name] = askedAt;
                _processes[name] = source.Process;
            }
        }
    }

    public void Change(Func<StoredLease, StoredLease> change)
    {
        lock (_lock)
        {
            State = change(State);
        }
    }

    private static bool Consents(LeaseTerms terms) => terms.Verdict == LeaseTerms.Granted || terms.IsUnopposed;

    private bool HoldsAfter(TimeSpan ahead)
    {
        lock (_lock)
        {
            var answers = AnswersAfter(ahead);
            var confirmations = ConfirmationsAfter(ahead);

            // The store can be on this very server, so its managers must be able to wake it without the store.
            var isUnopposed = Managers > 0 && answers.Count(Consents) == Managers;

            // A manager on a shared store speaks for all who reach it. The others need a majority of all members.
            var deniesMajority = answers.Exists(terms =>
                terms is { Verdict: LeaseTerms.Granted, Members: > 0 } && (confirmations + 1) * 2 >= terms.Members
            );
            var hasWitnesses = confirmations * 2 >= State.Witnesses.Count && !State.AwaitsManager;
            return hasWitnesses || isUnopposed || deniesMajority;
        }
    }

    private int ConfirmationsAfter(TimeSpan ahead)
    {
        lock (_lock)
        {
            return State.Witnesses.Count(witness =>
                HasCurrent(_confirmations, witness, ahead) || HasCurrent(_relayed, witness, ahead)
            );
        }
    }

    private List<LeaseTerms> AnswersAfter(TimeSpan ahead)
    {
        lock (_lock)
        {
            return
            [
                .. _answers
                    .Where(answer => IsCurrent(answer.Value.AskedAt, ahead) && !IsRemoved(answer.Key))
                    .Select(answer => answer.Value.Terms)
                    .OfType<LeaseTerms>(),
            ];
        }
    }

    // The age is counted back from the request, so the confirmation is never taken for newer than it is.
    private void HearRelayed(LeaseReplica replica, long askedAt)
    {
        if (replica.ConfirmedMillisecondsAgo is >= 0 and var age && age < options.Fencing.Lease.TotalMilliseconds)
        {
            var at = askedAt - (long)(age / 1000 * time.TimestampFrequency);
            _relayed[replica.Name] = Math.Max(at, _relayed.GetValueOrDefault(replica.Name, long.MinValue));
        }
    }

    private List<string> FindSilent(TimeSpan silence, long? lastHeard)
    {
        lock (_lock)
        {
            return
            [
                .. State
                    .Witnesses.Select(witness => witness.Name)
                    .Where(name => IsSilent(_confirmations.TryGetValue(name, out var at) ? at : lastHeard))
                    .Order(StringComparer.Ordinal),
            ];
        }

        bool IsSilent(long? heardAt) => heardAt is null || time.GetElapsedTime(heardAt.Value) > silence;
    }

    private bool HasCurrent(Dictionary<string, long> confirmations, Witness witness, TimeSpan ahead) =>
        confirmations.TryGetValue(witness.Name, out var at) && IsCurrent(at, ahead);

    // A manager that is cut off with the primary also finds the replicas gone, so its word alone does not remove them.
    private bool HasLeft(Witness witness) =>
        IsUnanimous
            ? !Listings(witness.Name).Any(replica => replica.Counts)
            : Grants.Exists(terms => terms.Members > 0) && !Listings(witness.Name).Any();

    private IEnumerable<LeaseReplica> Listings(string name) =>
        Grants.SelectMany(terms => terms.Replicas ?? []).Where(replica => replica.Name == name);

    // Its last grant must not stand in for that of a manager that remains.
    private bool IsRemoved(Uri manager) => options.HostFolder.Length > 0 && !options.Server.Addresses.Contains(manager);

    private bool IsCurrent(long askedAt, TimeSpan ahead) =>
        askedAt > _revokedAt && time.GetElapsedTime(askedAt) + ahead < options.Fencing.Lease;
}
