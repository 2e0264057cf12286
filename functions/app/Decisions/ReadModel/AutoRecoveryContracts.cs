using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Decisions;

// The status of automatic recovery. "Answer" is its spelling in the API, and stays.
/// <summary>What is being done about a finding that calls for a recovery.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Code">Its finding.</param>
/// <param name="Kind">The recovery that answers it.</param>
/// <param name="State">Whether that runs, begins, is held back, or waits for a person.</param>
/// <param name="Reason">Why it does not begin by itself, or is held back, in words; empty where it runs or begins.</param>
/// <param name="Hold">What keeps it from starting automatically; null for nothing.</param>
internal sealed record AnswerView(
    InstanceKey Instance,
    AnalysisCode Code,
    RecoveryKind Kind,
    AnswerState State,
    string Reason,
    HoldView? Hold
)
{
    public static IEnumerable<AnswerView> Of(ClusterView view, GlobalSwitch global)
    {
        foreach (var finding in view.Findings)
        {
            if (AutoRecoveryPolicy.KindFor(finding.Action) is not { } kind)
            {
                continue;
            }
            var (state, reason) = StateOf(view, finding, kind);
            yield return new AnswerView(
                finding.Instance,
                finding.Code,
                kind,
                state,
                reason,
                state == AnswerState.Runs ? null : HoldView.Of(view, global, finding, kind)
            );
        }
    }

    private static (AnswerState State, string Reason) StateOf(ClusterView view, Finding finding, RecoveryKind kind)
    {
        var (record, state) = (view.Record, view.State);
        if (state.ActiveRecovery is not null)
        {
            return (AnswerState.Runs, "");
        }
        if (AutoRecoveryPolicy.WhyNot(finding, kind, view.Options, record.Name, record.Alias) is { } why)
        {
            return (AnswerState.ByHand, why);
        }
        if (state.AreRecoveriesDisabled)
        {
            return (AnswerState.ByHand, "Automatic recoveries are disabled for this cluster.");
        }
        return state.Block is { } block && block.Instance == finding.Instance && !(block.Until < view.Now)
            ? (AnswerState.HeldBack, block.Reason)
            : (AnswerState.Begins, "");
    }
}

/// <summary>What is being done about a finding that calls for a recovery.</summary>
internal enum AnswerState
{
    /// <summary>A recovery of the cluster runs.</summary>
    Runs,

    /// <summary>A recovery begins by itself.</summary>
    Begins,

    /// <summary>A recovery would start automatically, but is blocked.</summary>
    HeldBack,

    /// <summary>None begins by itself; a person may start one.</summary>
    ByHand,
}

/// <summary>What keeps a recovery from starting automatically, as a code and its values.</summary>
/// <param name="Cause">What it is.</param>
/// <param name="Until">When it ends by itself (UTC); null when it does not.</param>
/// <param name="RecoveryUid">The recovery to acknowledge; empty for other causes.</param>
/// <param name="Advice">What to change in the configuration; empty for other causes.</param>
internal sealed record HoldView(HoldCause Cause, DateTimeOffset? Until, string RecoveryUid, string Advice)
{
    public static HoldView? OfFailover(ClusterView view, GlobalSwitch global) =>
        view.Record.Primary is { } primary
            ? Of(
                view,
                global,
                new Finding
                {
                    ClusterId = view.Record.ClusterId,
                    Instance = primary,
                    Code = AnalysisCode.DeadPrimary,
                    Description = "",
                    Counts = new ReplicaCounts(),
                },
                RecoveryKind.DeadPrimary
            )
            : null;

    // Asks the rules that decide it, so that the answer cannot differ from what happens.
    public static HoldView? Of(ClusterView view, GlobalSwitch global, Finding finding, RecoveryKind kind)
    {
        if (
            AutoRecoveryPolicy.WhyNot(
                finding with
                {
                    IsSkippable = false,
                },
                kind,
                view.Options,
                view.Record.Name,
                view.Record.Alias
            ) is
            { } advice
        )
        {
            return new(HoldCause.Configuration, null, "", advice);
        }
        var request = new RecoveryRequest
        {
            ClusterId = finding.ClusterId,
            Primary = finding.Instance,
            Kind = kind,
            Code = finding.Code,
        };
        var block = RecoveryGate.Refuse(
            view.State with
            {
                ActiveRecovery = null,
            },
            request,
            global,
            TimeSpan.FromSeconds(view.Options.RecoveryPeriodBlockSeconds),
            view.Now
        );
        if (block is { Cause: { } cause })
        {
            return new(cause, block.Until, block.BlockingUid, "");
        }
        return finding.IsSkippable ? new(HoldCause.Downtime, null, "", "") : null;
    }
}

/// <summary>A recovery that is wanted and refused.</summary>
/// <param name="Instance">The instance that needs it.</param>
/// <param name="Code">Its finding.</param>
/// <param name="Reason">Why it is refused, and what would help.</param>
/// <param name="BlockingUid">The recovery that blocks it; empty when something else does.</param>
/// <param name="At">When it was last refused (UTC).</param>
/// <param name="Until">When the block ends by itself (UTC); null when only a person can end it.</param>
/// <param name="RemainingSeconds">Until then; null when only a person can end it.</param>
internal sealed record BlockView(
    InstanceKey Instance,
    AnalysisCode Code,
    string Reason,
    string BlockingUid,
    DateTimeOffset At,
    DateTimeOffset? Until,
    long? RemainingSeconds
)
{
    public static BlockView? Of(BlockedRecovery? block, DateTimeOffset now) =>
        block is null
            ? null
            : new BlockView(
                block.Instance,
                block.Code,
                block.Reason,
                block.BlockingUid,
                block.At,
                block.Until,
                block.Until is { } until ? Math.Max(0, (long)Math.Ceiling((until - now).TotalSeconds)) : null
            );
}
