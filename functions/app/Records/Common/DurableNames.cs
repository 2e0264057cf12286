namespace Ham4Db.Functions.Records;

/// <summary>Names of durable functions. They stand in histories and queues that a later version goes on with: a class may be renamed, these may not.</summary>
public static class DurableNames
{
#pragma warning disable CS1591 // Each says what it is.
    public const string AskBeforeOperation = "AskBeforeOperation";
    public const string AskBeforeRecovery = "AskBeforeRecovery";
    public const string AutoRebuild = "AutoRebuild";
    public const string ClusterEntity = "ClusterEntity";
    public const string Decide = "Decide";
    public const string DiscoverLater = "DiscoverLater";
    public const string ElectPrimary = "ElectPrimary";
    public const string ExecuteOperation = "ExecuteOperation";
    public const string ExecuteRepair = "ExecuteRepair";
    public const string OperateCluster = "OperateCluster";
    public const string PlanAutoRebuild = "PlanAutoRebuild";
    public const string PrepareFailover = "PrepareFailover";
    public const string PrepareOperation = "PrepareOperation";
    public const string RunOperationHooks = "RunOperationHooks";
    public const string RunPostHooks = "RunPostHooks";
    public const string RunPreHooks = "RunPreHooks";
    public const string VerifyCommit = "VerifyCommit";
    public const string PrepareRepair = "PrepareRepair";
    public const string PrepareSwitchover = "PrepareTakeover";
    public const string PromoteCandidate = "PromoteCandidate";
    public const string RebuildInstance = "RebuildInstance";
    public const string RebuildStep = "RebuildStep";
    public const string RecoverCluster = "RecoverCluster";
    public const string RejoinDemoted = "RejoinDemoted";
    public const string RejoinInstance = "RejoinInstance";
    public const string RejoinOldPrimary = "RejoinOldPrimary";
    public const string RepointReplicas = "RepointReplicas";
    public const string RestartCluster = "RestartCluster";
    public const string RunJob = "RunJob";
    public const string RunJobStep = "RunJobStep";
    public const string RunRestartStep = "RunRestartStep";
    public const string RunSettingsStep = "RunSettingsStep";
    public const string RunSetupStep = "RunSetupStep";
    public const string SetServers = "SetServers";
    public const string SetUpCluster = "SetUpCluster";
    public const string SwitchPrimary = "SwitchPrimary";
    public const string UndoFailover = "UndoFailover";
#pragma warning restore CS1591
}
