using System.Collections.Concurrent;
using Ham4Db.Agent.Protocol;
using Ham4Db.Election;
using Ham4Db.Election.Managers;

namespace Ham4Db.Functions.Changes;

/// <summary>Runs the passes of each cluster's elections, one at a time in this process. It never uses the store.</summary>
public sealed class ElectionDriver(
    AgentVoters voters,
    ReplicationCredentialSource credentials,
    CandidateRelease release,
    TimeProvider time,
    Random random
)
{
    private static readonly TimeSpan LongestBackoff = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Lane> _lanes = new(StringComparer.Ordinal);

    /// <summary>Whether a recovery in this process repeats the cluster's passes.</summary>
    public bool IsDriven(string clusterId) => LaneOf(clusterId).Drivers > 0;

    /// <summary>Whether this process has begun a term of the cluster after the given one.</summary>
    public bool HasElectedAfter(string clusterId, long term) => LaneOf(clusterId).Elected > term;

    /// <summary>Runs the passes of a recovery, which the monitor then leaves to it.</summary>
    public async Task<T> DriveAsync<T>(string clusterId, Func<Task<T>> drive)
    {
        var lane = LaneOf(clusterId);
        Interlocked.Increment(ref lane.Drivers);
        try
        {
            return await drive();
        }
        finally
        {
            Interlocked.Decrement(ref lane.Drivers);
        }
    }

    /// <summary>Runs one pass.</summary>
    /// <returns>Its decision, and the reports on which that was made.</returns>
    public async Task<(Decision Decision, Survey Seen)> PassAsync(ClusterTopology topology, Intent intent)
    {
        var lane = LaneOf(topology.ClusterId);
        await lane.Turn.WaitAsync(CancellationToken.None);
        try
        {
            var pass = CreatePass(topology);
            var decision = await pass.RunAsync(intent with { Backoff = lane.Backoff });

            // The first retry has no backoff, because its manager has usually just died.
            var unplanned = pass.Seen.HighestTerm - (pass.Seen.Records is [.., var newest] ? newest.Term : 0);
            if (lane.SeenTerm != pass.Seen.HighestTerm)
            {
                lane.SeenTerm = pass.Seen.HighestTerm;
                lane.Backoff = unplanned > 1 ? LongestBackoff * random.NextDouble() : TimeSpan.Zero;
            }

            if (decision is Finish { Record: var record } && !record.IsRenewal() && record.Term > pass.Seen.HighestTerm)
            {
                lane.Elected = record.Term;
            }

            await ReleaseStalledAsync(lane, pass.Seen, EngineOf(topology));
            return (decision, pass.Seen);
        }
        finally
        {
            lane.Turn.Release();
        }
    }

    /// <summary>Ends the elections between two passes, so that none begins a term meanwhile. The caller repeats it.</summary>
    public async Task EndAsync(ClusterTopology topology, Intent intent)
    {
        var lane = LaneOf(topology.ClusterId);
        await lane.Turn.WaitAsync(CancellationToken.None);
        try
        {
            await CreatePass(topology).EndAsync(intent.Rules.Members, intent.First!.Charter.Number);
        }
        finally
        {
            lane.Turn.Release();
        }
    }

    /// <summary>A pass for the requests that decide nothing.</summary>
    public ElectionPass CreatePass(ClusterTopology topology)
    {
        var link = FindLink(topology);
        return new(member => voters.Of(member, EngineOf(topology), link));
    }

    /// <summary>The agent of one member.</summary>
    public IVoter VoterOf(ClusterTopology topology, Election.Member member) =>
        voters.Of(member, EngineOf(topology), link: null);

    /// <summary>The engine of a cluster.</summary>
    public static DatabaseEngine EngineOf(ClusterTopology topology) => topology.Members.Keys.FirstOrDefault().Engine;

    /// <summary>The account that the agents get for their links; null if none is configured.</summary>
    public LinkAccount? FindLink(ClusterTopology topology)
    {
        if (credentials.FindConfigured(topology) is not { } account)
        {
            return null;
        }

        var link = new LinkAccount { User = account.User, Password = account.Password };
        if ((account.Tls ?? ReplicationCredentialSource.FindTls(topology)) is { } tls)
        {
            link.Tls["SSL_CA"] = tls.CaFile;
            link.Tls["SSL_CAPATH"] = tls.CaFolder;
            link.Tls["SSL_CERT"] = tls.CertificateFile;
            link.Tls["SSL_KEY"] = tls.KeyFile;
            link.Tls["SSL_CIPHER"] = tls.Cipher;
            link.Tls["SSL_VERIFY_SERVER_CERT"] = tls.VerifiesHost ? "1" : "0";
        }

        return link;
    }

    // The pass waits for this, so that this manager opens no server whose clients it is about to kill.
    private async Task ReleaseStalledAsync(Lane lane, Survey seen, DatabaseEngine engine)
    {
        var isDue = lane.ReleasedAt is not { } last || time.GetElapsedTime(last) > CandidateRelease.Patience;
        if (isDue && CandidateRelease.FindStalled(seen) is [_, ..] stalled)
        {
            await Task.WhenAll(stalled.Select(name => release.ReleaseAsync(AgentVoters.KeyOf(name, engine))));
            lane.ReleasedAt = time.GetTimestamp();
        }
    }

    private Lane LaneOf(string clusterId) => _lanes.GetOrAdd(clusterId, _ => new());

    private sealed class Lane
    {
        public int Drivers;

        public SemaphoreSlim Turn { get; } = new(1, 1);

        public long Elected { get; set; } = -1;

        public long SeenTerm { get; set; }

        public TimeSpan Backoff { get; set; }

        public long? ReleasedAt { get; set; }
    }
}
