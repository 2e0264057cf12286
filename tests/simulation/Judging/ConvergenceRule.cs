using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>G5, G7 and G10: when the faults have ended, writes return, every member becomes a replica, and protection returns.</summary>
internal sealed class ConvergenceRule(Truth truth, LossRule losses, WaitingRule waiting)
{
    public bool IsClusterWhole => IsPrimaryWriting && Members.All(member => Follows(member) && HasSameRows(member));

    public bool IsRouteRight =>
        truth.Site.Router is not { } router || (router.Writer == truth.Primary && !router.IsHeld);

    public bool AreEventsRight => !truth.Setup.IsProtected || truth.Primary is not BinlogServer { RunsEvents: false };

    private bool IsPrimaryWriting => truth.IsWriting && truth.Acknowledgments[^1].Server == truth.Primary;

    // An operator who takes a replica out also takes out those that follow it.
    private IEnumerable<Server> Members =>
        truth
            .World.Servers.Except(truth.TakenOut)
            .Where(server => server != truth.Primary)
            .Where(server =>
                server.Receiver.Link is not { } link
                || link.Source == truth.Primary
                || !truth.TakenOut.Contains(link.Source)
            );

    public bool Agrees(Verdict verdict) =>
        verdict.Primary == truth.Primary.Host.Address
        && !verdict.IsRecovering
        && (verdict.SaysAllIsWorking || (verdict.State == "degraded" && truth.TakenOut.Count > 0));

    /// <summary>Whether a cluster that was protected is protected again, as far as that needs no operator.</summary>
    public bool HasProtection(Verdict verdict)
    {
        // An operator has to acknowledge a recovery that may have lost rows.
        var needsAcknowledgment = losses.AreRowsDestroyed || losses.IsLossAccepted;
        return !truth.Setup.IsProtected
            || truth.TakenOut.Count > 0
            || verdict.Lacks.All(lack => needsAcknowledgment && lack == "failover-not-automatic");
    }

    public void ConcludeProtection(Testimony said)
    {
        if (IsClusterWhole && said.Verdicts.FirstOrDefault(verdict => !HasProtection(verdict)) is { } exposed)
        {
            truth.Report(
                ViolationKind.NoProtection,
                $"Every member is back, and the cluster still lacks: {string.Join(' ', exposed.Lacks)}. The verdict is {exposed}"
            );
        }
    }

    /// <param name="wholeFor">How long the cluster has been whole.</param>
    public void Conclude(Testimony said, TimeSpan wholeFor)
    {
        var verdict = said.Verdicts.Count > 0 ? said.Verdicts[0] : null;
        var explanation = $"The verdict is {verdict?.ToString() ?? "missing."}";
        if (verdict is { IsRecovering: true })
        {
            truth.Report(ViolationKind.UnfinishedRecovery, "A recovery is still running.");
        }

        if (!truth.IsWriting)
        {
            if (MustWrite())
            {
                truth.Report(ViolationKind.NoWrites, $"Writes have not returned. {explanation}");
            }

            return;
        }

        foreach (var member in Members)
        {
            Judge(member, said, explanation);
        }

        if (IsPrimaryWriting && !AreEventsRight && truth.Now - truth.WritingSince > truth.Notice)
        {
            truth.Report(ViolationKind.StoppedEvents, $"The scheduled events on {truth.Primary} are disabled.");
        }

        if (IsPrimaryWriting && !IsRouteRight && truth.Now - truth.WritingSince > truth.Notice)
        {
            truth.Report(
                ViolationKind.WrongRoute,
                $"The router does not send writes to {truth.Primary}. {explanation}"
            );
        }

        if (
            wholeFor > truth.Notice
            && said.Verdicts.FirstOrDefault(one => !one.IsRecovering && !Agrees(one)) is { } wrong
        )
        {
            truth.Report(
                ViolationKind.FalseAlert,
                $"The cluster works with the primary {truth.Primary}, and the verdict is {wrong}"
            );
        }
    }

    private void Judge(Server member, Testimony said, string explanation)
    {
        var follows = Follows(member);
        if (follows && HasSameRows(member))
        {
            return;
        }

        if (truth.Setup.IsProtected && !follows)
        {
            truth.Report(ViolationKind.MemberLeftOut, $"{member} has not become a replica. {explanation}");
        }
        else if (
            said.Verdicts.Count > 0
            && !said.Verdicts.Any(verdict => verdict.Names(member) || verdict.State == "down")
        )
        {
            var problem = follows ? "has other rows than" : "does not replicate from";
            truth.Report(
                ViolationKind.SilentDifference,
                $"{member} {problem} {truth.Primary}, and nobody is told. {explanation}"
            );
        }
    }

    private bool MustWrite()
    {
        var setup = truth.Setup;
        var hasAcknowledger = setup.Waiting != Waiting.Forever || Members.Any(Follows);
        if (setup.IsProtected)
        {
            return !waiting.IsWaitingRight;
        }

        // The manual leaves every other case to an operator.
        return setup
                is {
                    RequiresNoLoss: false,
                    ReopensPrimary: true,
                    RepeatsFailovers: true,
                    SkipsSync: false,
                    StartsWritable: false
                }
            && hasAcknowledger
            && truth.TakenOut.Count == 0
            && !truth.Happened(FaultKind.RestoreServer, FaultKind.RestoreStore, FaultKind.ForceFailover);
    }

    private bool Follows(Server member)
    {
        var server = member;
        for (var hops = 0; hops < truth.World.Servers.Count && server != truth.Primary; hops++)
        {
            if (
                server
                    is not {
                        IsResponsive: true,
                        AcceptsWrites: false,
                        Receiver.Link: { SourceProcess.IsDead: false } link
                    }
                || server is BinlogServer { IsApplying: false }
            )
            {
                return false;
            }

            server = link.Source;
        }

        return server == truth.Primary;
    }

    // The newest rows may still be on their way.
    private bool HasSameRows(Server member)
    {
        var expected = truth.Primary.AppliedRows.ToHashSet();
        var held = member.AppliedRows.ToHashSet();
        var newest = truth.Acknowledgments.LastOrDefault(commit => commit.At < truth.Now - Truth.Gap)?.Row ?? 0;
        return held.IsSubsetOf(expected) && expected.All(row => row > newest || held.Contains(row));
    }
}
