using System.Globalization;
using System.Text.Json;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Events;

/// <summary>The placeholders and environment variables of an event, as orchestrator spells them.</summary>
internal static class HookValues
{
    /// <summary>The values by placeholder. Those of the successor are null if there is none.</summary>
    public static Dictionary<string, string?> Of(HookFields fields) =>
        new(StringComparer.Ordinal)
        {
            ["failureType"] = FailureType(fields),
            ["instanceType"] = fields.InstanceType,
            ["isMaster"] = Text(fields.IsMaster),
            ["isCoMaster"] = Text(fields.IsCoMaster),
            ["failureDescription"] = fields.FailureDescription,
            ["command"] = fields.Command,
            ["failedHost"] = fields.FailedHost,
            ["failedPort"] = Text(fields.FailedPort),
            ["failureCluster"] = fields.FailureCluster,
            ["failureClusterAlias"] = fields.FailureClusterAlias,
            ["failureClusterDomain"] = fields.FailureClusterDomain,
            ["countReplicas"] = Text(fields.CountReplicas),
            ["countSlaves"] = Text(fields.CountReplicas),
            ["replicaHosts"] = string.Join(',', fields.ReplicaHosts),
            ["slaveHosts"] = string.Join(',', fields.ReplicaHosts),
            ["isDowntimed"] = Text(fields.IsDowntimed),
            ["autoMasterRecovery"] = Text(fields.AutoMasterRecovery),
            ["autoIntermediateMasterRecovery"] = Text(fields.AutoIntermediateMasterRecovery),
            ["orchestratorHost"] = fields.OrchestratorHost,
            ["recoveryUID"] = fields.RecoveryUID,
            ["isSuccessful"] = Text(fields.IsSuccessful),
            ["lostReplicas"] = string.Join(',', fields.LostReplicas),
            ["lostSlaves"] = string.Join(',', fields.LostReplicas),
            ["countLostReplicas"] = Text(fields.CountLostReplicas),
            ["successorHost"] = fields.SuccessorHost,
            ["successorPort"] = Text(fields.SuccessorPort),
            ["successorBinlogCoordinates"] = fields.SuccessorBinlogCoordinates,
            ["successorAlias"] = fields.SuccessorAlias,
        };

    public static string VariableOf(string placeholder) =>
        "ORC_" + JsonNamingPolicy.SnakeCaseUpper.ConvertName(placeholder);

    // Scripts test for DeadMaster before they move an address, and orchestrator reports it for switchovers too.
    private static string FailureType(HookFields fields) =>
        fields.RecoveryKind is nameof(RecoveryKind.DeadPrimary) or nameof(RecoveryKind.PlannedTakeover)
        && !fields.FailureType.StartsWith("Dead", StringComparison.Ordinal)
            ? "DeadMaster"
            : fields.FailureType;

    private static string Text(bool flag) => flag ? "true" : "false";

    private static string? Text(int? number) => number?.ToString(CultureInfo.InvariantCulture);
}
