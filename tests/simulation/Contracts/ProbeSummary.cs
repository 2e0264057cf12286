using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Simulator.Contracts;

/// <summary>The parts of probes that decisions rest on, without addresses, times and positions.</summary>
internal static class ProbeSummary
{
    public static string Of(InstanceKey[] keys, ProbeOutcome[] probes)
    {
        return string.Join('\n', probes.Select((probe, index) => $"db{index + 1}: {Describe(probe)}"));

        string Describe(ProbeOutcome probe) =>
            probe.Snapshot is { } server
                ? string.Join(", ", Facts(server, keys, probes).Where(fact => fact.Length > 0))
                : $"{probe.Failure!.Kind}";
    }

    private static IEnumerable<string> Facts(InstanceSnapshot server, InstanceKey[] keys, ProbeOutcome[] probes)
    {
        yield return server.IsReadOnly ? "read-only" : "writable";
        yield return If(server.IsSuperReadOnly, "also for administrators");
        yield return If(server.WriteBarrier.Length > 0, "barrier");
        yield return $"{server.ReplicationClients?.Count} replicas";
        foreach (var (index, other) in probes.Index())
        {
            yield return If(
                other.Snapshot is { } ahead && !Executed(server).Contains(Executed(ahead)),
                $"lacks some of db{index + 1}"
            );
        }

        var semiSync = server.SemiSync;
        yield return If(
            semiSync.SourceEnabled,
            $"waits for {semiSync.WaitForReplicaCount} of {semiSync.ConnectedReplicas}"
        );
        yield return If(semiSync.SourceEnabled && !semiSync.SourceActive, "has stopped waiting");
        yield return If(semiSync.WaitingCommit is not null, "a commit waits");
        yield return If(semiSync.ReplicaEnabled, semiSync.ReplicaActive ? "acknowledges" : "may acknowledge");
        if (server.Replication is not { } channel)
        {
            yield break;
        }

        yield return channel.Source.IsDetached ? "detached" : $"source db{Array.IndexOf(keys, channel.Source) + 1}";
        yield return $"receiver {channel.Receiver}";
        yield return If(channel.ReceiverError.Length > 0, $"error {channel.ReceiverErrorNumber}");
        yield return $"applier {channel.Applier}";
        yield return If(channel.ApplierError.Length > 0, $"error {channel.ApplierErrorNumber}");
        yield return If(channel.LagSeconds is null, "lag unknown");
    }

    private static GtidSet Executed(InstanceSnapshot server) => GtidSet.Parse(server.GtidKind, server.ExecutedGtidSet);

    private static string If(bool holds, string fact) => holds ? fact : "";
}
