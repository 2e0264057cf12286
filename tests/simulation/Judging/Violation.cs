namespace Ham4Db.Simulator.Judging;

internal enum ViolationKind
{
    TwoWriters,
    LostCommit,
    SilentLoss,
    UnreplicatedCommit,
    LastCopyErased,
    NeedlessFailover,
    NeedlessOutage,
    FalseSuccess,
    WrongRoute,
    LongWriteStop,
    LongOutage,
    NoWrites,
    MemberLeftOut,
    SilentDifference,
    WrongPlacement,
    StoppedEvents,
    NoProtection,
    FalseHealth,
    SilentWait,
    FalseAlert,
    FalseLoss,
    WrongProtection,
    OwnOutage,
    UnfinishedRecovery,

    /// <summary>An assertion of the product failed, or it threw an exception that only a bug can cause.</summary>
    Assertion,

    /// <summary>The simulator itself failed, so the round says nothing about the product.</summary>
    Simulator,
}

internal sealed record Violation(ViolationKind Kind, string Text)
{
    public string Guarantee =>
        Kind switch
        {
            ViolationKind.TwoWriters => "G1",
            ViolationKind.LostCommit
            or ViolationKind.SilentLoss
            or ViolationKind.UnreplicatedCommit
            or ViolationKind.LastCopyErased => "G2",
            ViolationKind.NeedlessFailover => "G3",
            ViolationKind.NeedlessOutage => "G4",
            ViolationKind.FalseSuccess or ViolationKind.WrongRoute => "G5",
            ViolationKind.LongWriteStop => "G6",
            ViolationKind.LongOutage
            or ViolationKind.NoWrites
            or ViolationKind.MemberLeftOut
            or ViolationKind.SilentDifference
            or ViolationKind.WrongPlacement
            or ViolationKind.StoppedEvents
            or ViolationKind.NoProtection => "G7",
            ViolationKind.FalseHealth
            or ViolationKind.SilentWait
            or ViolationKind.FalseAlert
            or ViolationKind.FalseLoss
            or ViolationKind.WrongProtection => "G8",
            ViolationKind.OwnOutage => "G9",
            ViolationKind.UnfinishedRecovery => "G10",
            _ => "-",
        };

    public override string ToString() => $"{Guarantee} {Kind}: {Text}";
}
