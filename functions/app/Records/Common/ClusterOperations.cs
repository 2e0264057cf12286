namespace Ham4Db.Functions.Records;

/// <summary>Operations of <see cref="Decisions.ClusterEntity"/>, each the name of a method of it. They stand in stored messages: neither may be renamed.</summary>
public static class ClusterOperations
{
#pragma warning disable CS1591 // Each says what it is.
    public const string AbandonOperation = "AbandonOperation";
    public const string AbandonRecovery = "AbandonRecovery";
    public const string AcceptPrimary = "AcceptPrimary";
    public const string Acknowledge = "Acknowledge";
    public const string AnnounceHealth = "AnnounceHealth";
    public const string AnnounceProtection = "AnnounceProtection";
    public const string AdoptTerm = "AdoptTerm";
    public const string ApproveRejoin = "ApproveRejoin";
    public const string BeginAgain = "BeginAgain";
    public const string BeginDowntime = "BeginDowntime";
    public const string BeginMaintenance = "BeginMaintenance";
    public const string BeginPromotion = "BeginPromotion";
    public const string BeginUndo = "BeginUndo";
    public const string CancelOperation = "CancelOperation";
    public const string CancelRebuild = "CancelRebuild";
    public const string ChangeSettings = "ChangeSettings";
    public const string CloseOperation = "CloseOperation";
    public const string CloseRecovery = "CloseRecovery";
    public const string ConfirmFence = "ConfirmFence";
    public const string FollowElection = "FollowElection";
    public const string ForgetDemoted = "ForgetDemoted";
    public const string Detect = "Detect";
    public const string EndDowntime = "EndDowntime";
    public const string EndMaintenance = "EndMaintenance";
    public const string Expire = "Expire";
    public const string MoveInstance = "MoveInstance";
    public const string NoteMisfit = "NoteMisfit";
    public const string OpenOperation = "OpenOperation";
    public const string OpenRebuild = "OpenRebuild";
    public const string OpenRecovery = "OpenRecovery";
    public const string Refuse = "Refuse";
    public const string RegisterPromotionRule = "RegisterPromotionRule";
    public const string RegisterVirtualName = "RegisterVirtualName";
    public const string ReportRejoin = "ReportRejoin";
    public const string ReturnRole = "ReturnRole";
    public const string SetAlias = "SetAlias";
    public const string SetDesiredState = "SetDesiredState";
    public const string SetElections = "SetElections";
    public const string SetRecoveriesDisabled = "SetRecoveriesDisabled";
    public const string SettleLost = "SettleLost";
    public const string UpdateRebuild = "UpdateRebuild";
#pragma warning restore CS1591
}
