namespace Ham4Db.Functions.Monitoring;

/// <summary>Compares two probes of a member without what moves on every healthy server: its positions and its clocks.</summary>
internal static class MemberShape
{
    /// <summary>Whether nothing else differs. A new field that is not named here counts as a difference if it changes.</summary>
    public static bool IsSame(ClusterMember before, ClusterMember now) =>
        IsSame(before.Snapshot, now.Snapshot)
        && now == before with { Snapshot = now.Snapshot, LastChecked = now.LastChecked, Clock = now.Clock };

    private static bool IsSame(InstanceSnapshot before, InstanceSnapshot now) =>
        IsSame(before.Replication, now.Replication)
        && HaveSameLists(before, now)
        && now
            == before with
            {
                SeenAt = now.SeenAt,
                UptimeSeconds = now.UptimeSeconds,
                ProbeDuration = now.ProbeDuration,
                BinlogPosition = now.BinlogPosition,
                ExecutedGtidSet = now.ExecutedGtidSet,
                BinlogState = now.BinlogState,
                XidMark = now.XidMark,

                // These have been compared already. A record would compare a list by its reference.
                Replication = now.Replication,
                OtherChannels = now.OtherChannels,
                Replicas = now.Replicas,
                ReplicationClients = now.ReplicationClients,
                Risks = now.Risks,
                ScheduledEvents = now.ScheduledEvents,
                GroupMembers = now.GroupMembers,
                OtherMembers = now.OtherMembers,
                LogicalSlots = now.LogicalSlots,
                ToolSlots = now.ToolSlots,
                StandbyLimits = now.StandbyLimits,
            };

    private static bool HaveSameLists(InstanceSnapshot before, InstanceSnapshot now) =>
        AreEqual(before.OtherChannels, now.OtherChannels)
        && AreEqual(before.Replicas, now.Replicas)
        && AreEqual(before.ReplicationClients, now.ReplicationClients)
        && AreEqual(before.Risks, now.Risks)
        && AreEqual(before.ScheduledEvents, now.ScheduledEvents)
        && AreEqual(before.GroupMembers, now.GroupMembers)
        && AreEqual(before.OtherMembers, now.OtherMembers)
        && AreEqual(before.LogicalSlots, now.LogicalSlots)
        && AreEqual(before.ToolSlots, now.ToolSlots)
        && AreEqual(before.StandbyLimits, now.StandbyLimits);

    private static bool IsSame(ReplicationStatus? before, ReplicationStatus? now) =>
        before is null || now is null
            ? before == now
            : now
                == before with
                {
                    Read = now.Read,
                    Executed = now.Executed,
                    RelayLog = now.RelayLog,
                    RetrievedGtidSet = now.RetrievedGtidSet,
                    AppliedGtidSet = now.AppliedGtidSet,
                };

    private static bool AreEqual<T>(IEnumerable<T>? before, IEnumerable<T>? now) =>
        before is null || now is null ? ReferenceEquals(before, now) : before.SequenceEqual(now);
}
