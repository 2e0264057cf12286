using Ham4Db.Core.Model;

namespace Ham4Db.Core.Operations;

/// <summary>Which operations an engine has.</summary>
public static class EngineOperations
{
    /// <summary>Physical replication has a place in one log and one source, and nothing of binary logs, GTIDs and acknowledging replicas.</summary>
    static readonly string[] Physical =
    [
        "relocate",
        "relocate-replicas",
        "regroup-replicas",
        "move-up",
        "move-up-replicas",
        "move-below",
        "repoint",
        "repoint-replicas",
        "take-siblings",
        "start-replica",
        "stop-replica",
        "stop-replica-nice",
        "restart-replica",
        "detach-replica",
        "reattach-replica",
        "delay-replication",
        "set-read-only",
        "set-writeable",
        "fence-writes",
        "unfence-writes",
        "kill-query",
        OperationKind.Reconcile,
        "start",
        "stop",
        "restart",
        "build",
    ];

    /// <summary>An openGauss standby finds its source automatically, so it cannot be repointed.</summary>
    static readonly string[] SelfFinding =
    [
        "start-replica",
        "set-read-only",
        "set-writeable",
        "fence-writes",
        "unfence-writes",
        OperationKind.Reconcile,
        .. ByAgent,
    ];

    /// <summary>Done to a whole instance by the agent beside it.</summary>
    static string[] ByAgent => ["start", "stop", "restart", "build", "switchover"];

    /// <summary>Whether only MySQL and MariaDB have an operation.</summary>
    public static bool NeedsMySql(string kind) => !Physical.Contains(kind) && !SelfFinding.Contains(kind);

    /// <summary>Why an operation cannot be asked of an instance's engine, as a sentence; null when it can.</summary>
    public static string? WhyNot(string kind, InstanceKey key) =>
        key.Engine == DatabaseEngine.MySql
            ? kind is "build" or "switchover"
                ? $"{kind} is not an operation on MySQL and MariaDB servers such as {key}."
                : null
            : Of(key.Engine).Contains(kind)
                ? null
                : ByAgent.Contains(kind)
                    ? $"{kind} is an operation on openGauss, and {key} is a {Name(key.Engine)} server, which does not support it. Supported operations: {string.Join(", ", Of(key.Engine))}."
                    : $"{kind} is an operation on MySQL and MariaDB, and {key} is a {Name(key.Engine)} server, which does not support it. Supported operations: {string.Join(", ", Of(key.Engine))}.";

    /// <summary>Whether client connections can be killed on an instance's engine. No step may claim that where they cannot.</summary>
    public static bool KillsClients(InstanceKey key) => key.Engine != DatabaseEngine.OpenGauss;

    /// <summary>The description of the step that fences a running instance.</summary>
    public static string DescribeFence(InstanceKey key) =>
        KillsClients(key) ? $"Make {key} read-only and kill its client connections." : $"Make {key} read-only.";

    static string[] Of(DatabaseEngine engine) => engine == DatabaseEngine.OpenGauss ? SelfFinding : Physical;

    static string Name(DatabaseEngine engine) => engine == DatabaseEngine.OpenGauss ? "openGauss" : "PostgreSQL";
}
