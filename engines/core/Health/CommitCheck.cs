using Ham4Db.Core.Model;
using Ham4Db.Core.Reconciliation;

namespace Ham4Db.Core.Health;

/// <summary>Tells from a primary's live state whether it would acknowledge a commit as desired. Pure.</summary>
public static class CommitCheck
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan RelinkTime = TimeSpan.FromSeconds(2);

    /// <summary>Whether a commit has been waiting for seconds, whatever the settings and counts suggest.</summary>
    public static bool IsStuck(ClusterMember primary) =>
        primary.Snapshot.SemiSync.SourceActive && primary.CommitWait >= LongestWait;

    /// <summary>Whether a shortfall may be only the moment in which the replicas change to the links of a new term.</summary>
    public static bool MayBeRelinking(ClusterMember primary) =>
        primary.LastChecked - primary.ShortfallSince < RelinkTime;

    /// <summary>Whether all commits succeed without a replica. On PostgreSQL that holds only for some roles.</summary>
    internal static bool NeverWaitsAlone(InstanceSnapshot server) =>
        server.SemiSync.GoesOnAlone && server.Key.Engine != DatabaseEngine.PostgreSql;

    /// <summary>Whether fewer replicas acknowledge than its settings ask for.</summary>
    public static bool LacksAcknowledgers(InstanceSnapshot primary) =>
        CountAcknowledging(primary) < primary.SemiSync.CountRequired();

    /// <summary>Why applications cannot write on a server that is not read-only, as a sentence; null if they can.</summary>
    public static string? FindBarrier(InstanceSnapshot server) =>
        server.WriteBarrier.Length == 0
            ? null
            : $"{server.WriteBarrier} is ON on {server.Key}, so applications cannot write there.";

    /// <summary>Why the commits of a cluster's primary wait without end in sight, as a sentence; null if they do not.</summary>
    internal static string? FindBlock(ClusterTopology topology, ClusterMember primary)
    {
        var settings = primary.Snapshot.SemiSync;
        var stalled = settings.WaitsForReplay
            ? AcknowledgingReplicas
                .Of(topology, primary)
                .Count(replica =>
                    AcknowledgingReplicas.HoldsBackReplay(replica)
                    && StandbyNames
                        .Parse(settings.SynchronousStandbyNames)
                        .Includes(replica.Snapshot.SemiSync.StandbyName)
                )
            : 0;
        var acknowledging = Math.Max(0, CountAcknowledging(primary.Snapshot) - stalled);
        if (settings.SourceActive && !NeverWaitsAlone(primary.Snapshot) && acknowledging < settings.CountRequired())
        {
            return primary.IsUnderElections && MayBeRelinking(primary)
                ? null
                : Shortfall(primary.Snapshot, acknowledging);
        }

        return IsStuck(primary)
            ? $"Commits on {primary.Key} wait for a replica that is connected and does not acknowledge them."
            : null;
    }

    /// <summary>What is wrong, as a sentence; null for nothing.</summary>
    public static string? FindProblem(InstanceSnapshot primary, DesiredDurability desired, string clusterId)
    {
        var (key, settings) = (primary.Key, primary.SemiSync);
        var required = settings.CountRequired();
        if (primary.IsReadOnly)
        {
            return $"The primary {key} is read-only.";
        }

        if (FindBarrier(primary) is { } barrier)
        {
            return barrier;
        }

        if (LacksAcknowledgers(primary))
        {
            var shortfall = Shortfall(primary, CountAcknowledging(primary));

            // That command does not change the settings of openGauss.
            return primary.Key.Engine == DatabaseEngine.OpenGauss
                ? shortfall
                : $"{shortfall} To release the commits, run 'ham4db desired {clusterId} --acknowledgers 0'.";
        }

        if (required > 0 && !settings.SourceActive)
        {
            return $"Commits on {key} do not always wait for a replica, although synchronous replication is configured.";
        }

        return required < desired.Acknowledgers
            ? $"Commits on {key} wait for {required} of its replicas, and the desired state is {desired.Acknowledgers}."
            : null;
    }

    // A tool such as pg_receivewal acknowledges commits too, and is no replica.
    private static int CountAcknowledging(InstanceSnapshot primary) =>
        primary.SemiSync.ConnectedReplicas
        + (primary.ReplicationClients?.Count(client => client is { IsTool: true, Acknowledges: true }) ?? 0);

    private static string Shortfall(InstanceSnapshot primary, int acknowledging) =>
        $"Commits on {primary.Key} wait for {primary.SemiSync.CountRequired()} of its replicas, and {acknowledging} acknowledge them.";
}
