using Ham4Db.Core.Model;

namespace Ham4Db.Core.Operations.Rules;

/// <summary>The operations on a single instance.</summary>
static class InstanceRules
{
    /// <summary>Name of the argument that lets an operation go on although it is unsafe: <c>force=true</c>.</summary>
    const string ForceName = "force";

    static readonly OperationArgument Role = new(
        ControlRules.RoleName,
        "standby, cascade or primary. Default: its last known role.",
        IsRequired: false
    );
    static readonly OperationArgument Force = new(
        ForceName,
        "true to proceed even if the operation is unsafe; the dry run reports the risks.",
        IsRequired: false
    );

    public static IReadOnlyList<IOperationRule> All { get; } =
    [
        new InstanceRule("start-replica", "Start replication.", ReplicaRules.Start),
        new InstanceRule("stop-replica", "Stop replication.", ReplicaRules.Stop),
        new InstanceRule(
            "stop-replica-nice",
            "Stop receiving, apply everything that was received, then stop replication.",
            ReplicaRules.StopNicely
        ),
        new InstanceRule("restart-replica", "Stop replication and start it again.", ReplicaRules.Restart),
        new InstanceRule("reset-replica", "Stop replication and forget the source.", ReplicaRules.Reset),
        new InstanceRule(
            "detach-replica",
            "Detach a replica from its source; reattaching undoes it.",
            ReplicaRules.Detach
        )
        {
            Aliases = ["detach-replica-master-host"],
        },
        new InstanceRule("reattach-replica", "Reattach a detached replica to its source.", ReplicaRules.Reattach)
        {
            Aliases = ["reattach-replica-master-host"],
        },
        new InstanceRule("enable-gtid", "Switch a replica to GTID positioning.", PositionRules.EnableGtid),
        new InstanceRule("disable-gtid", "Switch a replica to binary log coordinates.", PositionRules.DisableGtid),
        new InstanceRule(
            "delay-replication",
            "Set the replication delay of a replica.",
            PositionRules.Delay,
            new OperationArgument(PositionRules.Seconds, "Seconds, 0 for no delay.")
        ),
        new InstanceRule(
            OperationKind.SkipQuery,
            "Skip the transaction that a replica's applier stopped at.",
            SkipRules.Skip
        ),
        new InstanceRule("flush-binary-logs", "Rotate the binary log.", LogRules.Flush),
        new InstanceRule(
            "purge-binary-logs",
            "Purge the binary logs before a given one.",
            LogRules.Purge,
            new OperationArgument(LogRules.File, "Name of the oldest one to keep, or latest."),
            Force
        ),
        new InstanceRule(
            "enable-semi-sync-master",
            "Enable semi-sync on a source: commits wait for replicas.",
            SemiSyncRules.EnableSource
        ),
        new InstanceRule("disable-semi-sync-master", "Disable semi-sync on a source.", SemiSyncRules.DisableSource),
        new InstanceRule("enable-semi-sync-replica", "Enable semi-sync on a replica.", SemiSyncRules.EnableReplica),
        new InstanceRule("disable-semi-sync-replica", "Disable semi-sync on a replica.", SemiSyncRules.DisableReplica),
        new InstanceRule(
            OperationKind.Reconcile,
            "Repair the differences between an instance and the desired state.",
            ReconcileRule.Plan
        ),
        new InstanceRule("set-read-only", "Make an instance read-only.", WriteRules.ReadOnly),
        new InstanceRule("set-writeable", "Make the cluster's primary writable.", WriteRules.Writable, Force),
        new InstanceRule(
            "fence-writes",
            "Make an instance read-only and kill its client connections.",
            FenceRules.Writes
        ),
        new InstanceRule(
            "unfence-writes",
            "Make the cluster's fenced primary writable again.",
            FenceRules.UnfenceWrites,
            Force
        ),
        new InstanceRule(
            "fence-all",
            "Lock all clients out of an instance, where the server supports it.",
            FenceRules.All
        ),
        new InstanceRule(
            "unfence-all",
            "Let clients log in again; the instance stays read-only.",
            FenceRules.UnfenceAll
        ),
        new InstanceRule(
            "kill-query",
            "Kill the running query of a connection.",
            WriteRules.KillQuery,
            new OperationArgument(WriteRules.Process, "Number of the connection in the process list.")
        ),
        new InstanceRule("start", "Start an instance through its agent.", ControlRules.Start, Role, Force),
        new InstanceRule("stop", "Shut an instance down cleanly through its agent.", ControlRules.Stop, Force),
        new InstanceRule("restart", "Restart an instance through its agent.", ControlRules.Restart, Force),
        new InstanceRule(
            "build",
            "Rebuild a standby from the primary through its agent.",
            ControlRules.Build,
            Role,
            Force
        ),
        new InstanceRule(
            "switchover",
            "Let a cascade standby change places with the standby above it.",
            ControlRules.SwitchOver
        ),
        new InstanceRule(
            "gtid-errant-inject-empty",
            "Inject empty transactions on the primary for an instance's errant GTIDs.",
            ErrantRules.InjectEmpty
        ),
        new InstanceRule(
            "gtid-errant-reset-master",
            "Remove errant GTIDs from an instance's history; their data stays.",
            ErrantRules.ResetHistory
        ),
        new InstanceRule(
            OperationKind.Reclone,
            "Replace an instance's data by a clone of a replica, else of the primary (MySQL).",
            CloneRules.Reclone,
            Force
        )
        {
            TakesTarget = true,
            TargetSummary = "The instance to copy, the donor. Default: a replica that can be copied, else the primary.",
        },
    ];

    /// <summary>Whether the request asks to go on although it is unsafe.</summary>
    public static bool IsForced(OperationContext context) =>
        context.Request.Arguments.TryGetValue(ForceName, out var text)
        && text.Equals("true", StringComparison.OrdinalIgnoreCase);

    /// <summary>Refuses what is unsafe, or warns of it where it is forced.</summary>
    public static void RefuseUnlessForced(OperationContext context, OperationDraft draft, string sentence)
    {
        if (IsForced(context))
        {
            draft.Warn(sentence);
        }
        else
        {
            draft.Refuse($"{sentence} With {ForceName}=true the operation runs anyway.");
        }
    }

    /// <summary>Adds a step on the instance, after all that there are.</summary>
    public static void Then(
        this OperationDraft draft,
        OperationContext context,
        string action,
        string description,
        string value = "",
        bool isCleanUp = false
    ) =>
        draft.Add(
            new OperationStep(draft.NextStage, action, context.Instance.Key, description)
            {
                Branch = context.Instance.Key,
                From = context.Instance.Snapshot.Replication?.Source,
                Value = value,
                IsCleanUp = isCleanUp,
            }
        );

    /// <summary>The instance's channel, where it may be touched; otherwise null, and the draft says why not.</summary>
    public static ReplicationStatus? Replica(OperationContext context, OperationDraft draft)
    {
        foreach (var reason in Preconditions.WhyNotTouch(context.Instance))
        {
            draft.Refuse(reason);
        }
        if (context.Instance.Snapshot.Replication is { } status)
        {
            return draft.IsRefused ? null : status;
        }
        draft.Refuse($"{context.Instance.Key} is not a replica: it has no source.");
        return null;
    }

    /// <summary>Whether the instance answers; otherwise the draft says why not.</summary>
    public static bool Answers(OperationContext context, OperationDraft draft)
    {
        draft.Refuse(Preconditions.WhyNotReachable(context.Instance));
        return !draft.IsRefused;
    }
}
