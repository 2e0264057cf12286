namespace Ham4Db.Functions.Api;

/// <summary>Names of events, with what they mean.</summary>
internal static class EventTypes
{
    public const string Ready = "ready";
    public const string Reset = "reset";
    public const string Topology = "topology";
    public const string Instances = "instances";
    public const string Cluster = "cluster";
    public const string Decisions = "decisions";
    public const string Recovery = "recovery";
    public const string Operation = "operation";
    public const string Step = "step";
    public const string Detection = "detection";
    public const string Settings = "settings";
    public const string Audit = "audit";
    public const string Tag = "tag";
    public const string Pool = "pool";
    public const string Key = "key";

    /// <summary>All of them, for the documentation.</summary>
    public static IReadOnlyList<(string Type, string Meaning)> All { get; } =
    [
        (Ready, "The stream has begun; its id is the position from which changes are reported."),
        (Reset, "Changes are missing: more happened since the given Last-Event-ID than is kept. Reload all resources."),
        (Topology, "Instances of a cluster were added or removed, or changed their role, source or replication state."),
        (Instances, "The status of instances of a cluster changed, such as positions and lag."),
        (Cluster, "A cluster as a whole changed: primary, alias, findings; or it was forgotten."),
        (
            Decisions,
            "The control state of a cluster changed: downtimes, maintenance, recoveries and operations that run, blocks, switches, alias."
        ),
        (Recovery, "A recovery was opened, closed or acknowledged."),
        (Operation, "An operation was accepted, refused, opened, canceled or closed."),
        (Step, "A step of a recovery or an operation began or ended."),
        (Detection, "A finding was registered."),
        (Settings, "The global settings changed."),
        (Audit, "Somebody changed something."),
        (Tag, "A tag was set on an instance or removed."),
        (Pool, "A pool was submitted or ended."),
        (Key, "A service discovery key was written or removed."),
    ];
}
