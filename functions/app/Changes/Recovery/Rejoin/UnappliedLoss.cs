using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Changes;

/// <summary>Finds what a lost site has committed in a replica's relay log, which a change of the source would discard.</summary>
internal static class UnappliedLoss
{
    /// <summary>Whether the relay log has transactions that the primary lacks, and that no other server will export.</summary>
    public static async Task<bool> MayBeLastCopyAsync(
        IDatabaseEngine engine,
        InstanceSnapshot replica,
        InstanceSnapshot primary,
        DemotedInstance demotion,
        CancellationToken cancellationToken
    )
    {
        if (
            replica is not { Key.Engine: DatabaseEngine.MySql, Replication: { RetrievedGtidSet.Length: > 0 } channel }
            || channel.Source == primary.Key
            || !GtidSet.TryParse(replica.GtidKind, channel.RetrievedGtidSet, out var received)
            || Holds(replica, received)
            || ErrantTransactions.OfAbsentReplica(replica, primary, demotion.PromotedAt).IsEmpty
        )
        {
            return false;
        }

        // Any other replica applies them in a moment. A delayed one would wait, and then lose its old data in a rebuild.
        if (channel.DelaySeconds == 0)
        {
            return true;
        }

        var outcome = await engine.ProbeAsync(channel.Source, ProbeTimeouts.Patient, cancellationToken);
        var isExportedBySource =
            outcome.Snapshot is { IsReplica: false } source
            && Holds(source, received)
            && !ErrantTransactions.LeftBehind(source, primary, demotion.PromotedAt).IsEmpty;
        return !isExportedBySource;
    }

    private static bool Holds(InstanceSnapshot server, GtidSet transactions) =>
        server.GtidKind == transactions.Kind
        && GtidSet.Parse(server.GtidKind, server.ExecutedGtidSet).Contains(transactions);
}
