namespace Ham4Db.Functions.Events;

/// <summary>The input of the hooks that follow a recovery.</summary>
/// <param name="Ticket">The recovery.</param>
/// <param name="Outcome">What it has achieved.</param>
/// <param name="IsFinal">False if the old primary of a switchover has yet to rejoin.</param>
public sealed record PostHookInput(EpochTicket Ticket, RecoveryOutcome Outcome, bool IsFinal);
