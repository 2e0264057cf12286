using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Api.ReadModel;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Recovery.Triggers;

namespace Ham4Db.Functions.Api.V2.Contracts;

/// <summary>What is being done about a finding that calls for a recovery.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Code">Its finding.</param>
/// <param name="Kind">The recovery that answers it.</param>
/// <param name="State">Whether that runs, begins, is held back, or waits for a person.</param>
/// <param name="Reason">Why it does not begin by itself, or is held back, in words; empty where it runs or begins.</param>
/// <param name="Hold">What keeps it from starting automatically; null for nothing.</param>
internal sealed record AnswerView(InstanceKey Instance, AnalysisCode Code, RecoveryKind Kind, AnswerState State, string Reason, HoldView? Hold)
{
    public static IEnumerable<AnswerView> Of(ClusterView view, GlobalSwitch global)
    {
        foreach (var finding in view.Findings)
        {
            if (AutoRecoveryPolicy.KindFor(finding.Action) is not { } kind) continue;
            var (state, reason) = StateOf(view, finding, kind);
            yield return new AnswerView(finding.Instance, finding.Code, kind, state, reason, state == AnswerState.Runs ? null : HoldView.Of(view, global, finding, kind));
        }
    }

    private static (AnswerState State, string Reason) StateOf(ClusterView view, Finding finding, RecoveryKind kind)
    {
        var (record, state) = (view.Record, view.State);
        if (state.ActiveRecovery is not null) return (AnswerState.Runs, "");
        if (AutoRecoveryPolicy.WhyNot(finding, kind, view.Options, record.Name, record.Alias) is { } why) return (AnswerState.ByHand, why);
        if (state.AreRecoveriesDisabled) return (AnswerState.ByHand, "Automatic recoveries are switched off for this cluster.");
        return state.Block is { } block && block.Instance == finding.Instance && !(block.Until < view.Now) ? (AnswerState.HeldBack, block.Reason) : (AnswerState.Begins, "");
    }
}
