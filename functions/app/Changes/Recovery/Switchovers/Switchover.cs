using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Changes;

/// <summary>What the phases of one switchover share.</summary>
internal sealed record Switchover(
    RecoveryStepInput Input,
    EpochSession Candidate,
    SiblingMoves Siblings,
    PrimaryClaim Claim,
    HostedStore Store
)
{
    /// <summary>The catch-up finds them, because the write stop must not wait for the store.</summary>
    public StayingAcknowledgers? Staying { get; set; }

    public EpochTicket Ticket => Input.Ticket;

    public RecoveryPlan Plan => Input.Plan!;

    public TimeSpan Budget => BudgetOf(Plan);

    public bool ShutsDown => Plan.Switchover is { ShutsDown: true };

    public SetBackOrder Order => OrderOf(Input);

    /// <summary>On whose behalf the old primary's agent acts.</summary>
    /// <summary>A plan that an earlier release stored has no terms.</summary>
    public static TimeSpan BudgetOf(RecoveryPlan plan) =>
        TimeSpan.FromMilliseconds(plan.Switchover?.BudgetMilliseconds ?? Ham4DbOptions.DefaultSwitchoverBudget);

    public static SetBackOrder OrderOf(RecoveryStepInput input) =>
        new(
            input.Ticket.Uid,
            input.Ticket.Epoch,
            $"{input.Plan!.Candidate} replaces it in switchover {input.Ticket.Uid}"
        );
}
