using Ham4Db.Core.Analysis;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Api.ReadModel;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Recovery;
using Ham4Db.Functions.Recovery.Triggers;

namespace Ham4Db.Functions.Api.V2.Contracts;

/// <summary>What keeps a recovery from starting automatically, as a code and its values.</summary>
/// <param name="Cause">What it is.</param>
/// <param name="Until">When it ends by itself (UTC); null when it does not.</param>
/// <param name="RecoveryUid">The recovery to acknowledge; empty for other causes.</param>
/// <param name="Advice">What to change in the configuration; empty for other causes.</param>
internal sealed record HoldView(HoldCause Cause, DateTimeOffset? Until, string RecoveryUid, string Advice)
{
    public static HoldView? OfFailover(ClusterView view, GlobalSwitch global) => view.Record.Primary is { } primary
        ? Of(view, global, new Finding { ClusterId = view.Record.ClusterId, Instance = primary, Code = AnalysisCode.DeadPrimary, Description = "", Counts = new ReplicaCounts() }, RecoveryKind.DeadPrimary)
        : null;

    // Asks the rules that decide it, so that the answer cannot differ from what happens.
    public static HoldView? Of(ClusterView view, GlobalSwitch global, Finding finding, RecoveryKind kind)
    {
        if (AutoRecoveryPolicy.WhyNot(finding with { IsSkippable = false }, kind, view.Options, view.Record.Name, view.Record.Alias) is { } advice) return new(HoldCause.Configuration, null, "", advice);
        var request = new RecoveryRequest { ClusterId = finding.ClusterId, Primary = finding.Instance, Kind = kind, Code = finding.Code };
        var block = RecoveryGate.Refuse(view.State with { ActiveRecovery = null }, request, global, TimeSpan.FromSeconds(view.Options.RecoveryPeriodBlockSeconds), view.Now);
        if (block is { Cause: { } cause }) return new(cause, block.Until, block.BlockingUid, "");
        return finding.IsSkippable ? new(HoldCause.Downtime, null, "", "") : null;
    }
}
