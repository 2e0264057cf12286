using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>G2: a primary that commits has every acknowledged row. Where the setup allows a loss, it must be reported.</summary>
internal sealed class LossRule(Truth truth)
{
    private readonly HashSet<long> _gone = [];
    private readonly HashSet<long> _destroyed = [];
    private readonly HashSet<long> _givenUp = [];
    private readonly HashSet<long> _missed = [];
    private (SimProcess? Process, int Reign) _checked;
    private Acknowledgment? _lastOfActiveSite;

    /// <summary>A restore or an unsynced log, and then a crash, has taken the last copy of a row. No manager can prevent that.</summary>
    public bool AreRowsDestroyed => _destroyed.Count > 0;

    /// <summary>An operator has promoted the standby site in place of a lost one.</summary>
    public bool IsLossAccepted { get; private set; }

    private bool CanFaultsDestroy => truth.Setup.SkipsSync || truth.Happened(FaultKind.RestoreServer);

    /// <summary>Finds the rows whose last copy has just vanished, and who is to blame.</summary>
    /// <param name="actor">The process whose step has just ended.</param>
    public void OnChange(SimProcess actor)
    {
        if (!CanFaultsDestroy && _missed.Count == 0)
        {
            return;
        }

        var stored = truth.World.Servers.SelectMany(server => server.StoredRows).ToHashSet();
        var vanished = truth.Acknowledgments.FindAll(commit => !stored.Contains(commit.Row) && _gone.Add(commit.Row));
        if (IsFault(actor))
        {
            _destroyed.UnionWith(vanished.Select(commit => commit.Row).Except(_missed));
            return;
        }

        var unsaved = vanished.FindAll(commit =>
            !truth.World.SavedRows.Contains(commit.Row) && !_givenUp.Contains(commit.Row)
        );
        if (truth.Setup.IsProtected && unsaved.Count > 0 && !IsRebuildOrdered(actor.Host))
        {
            truth.Report(
                ViolationKind.LastCopyErased,
                $"Ham4Db erased the last copy of {unsaved.Count} acknowledged rows on {actor.Host}, without a complete export."
            );
        }
    }

    public void OnAcknowledged(Acknowledgment commit)
    {
        var server = commit.Server;
        if (truth.Setup.IsProtected && !IsReplicated(commit))
        {
            truth.Report(
                ViolationKind.UnreplicatedCommit,
                $"{server} acknowledged a commit that no replica has received."
            );
        }

        if (server != truth.Primary)
        {
            return;
        }

        AcceptLossOfSite(server);
        _lastOfActiveSite = commit;
        if (_checked != (server.Process, server.Reign))
        {
            _checked = (server.Process, server.Reign);
            Check(server);
        }
    }

    public void Conclude(Testimony said)
    {
        var missing = truth.IsWriting ? Check(truth.Primary) : [];
        if (missing.Count > 0 && !said.ReportsLoss && !missing.TrueForAll(commit => IsShownAsDiverged(commit, said)))
        {
            truth.Report(ViolationKind.SilentLoss, $"{Describe(missing, truth.Primary)} No recovery reports a loss.");
        }

        if (truth.Setup.IsProtected && _missed.Count + _destroyed.Count == 0 && said.ClaimsLoss && !IsLossAccepted)
        {
            truth.Report(
                ViolationKind.FalseLoss,
                $"A recovery reports lost data, although no acknowledged row is missing. {string.Join(' ', said.Recoveries.Select(one => one.LossText))}"
            );
        }
    }

    private static string Describe(List<Acknowledgment> missing, Server primary) =>
        $"{primary} lacks {missing.Count} acknowledged rows; {missing[0].Server} acknowledged the first at {missing[0].At.TotalSeconds:0.000}.";

    // Faults strike from nature, except that an operator's shutdown ends in the server's own process.
    private bool IsFault(SimProcess actor) =>
        actor == truth.World.Scheduler.Nature
        || truth.Strikes.Exists(strike =>
            strike is { Kind: FaultKind.RestartServer, EndedAt: null } && strike.Server.Process == actor
        );

    private bool IsRebuildOrdered(Host host) =>
        truth.Strikes.Exists(strike => strike.Kind == FaultKind.Rebuild && strike.Server.Host == host);

    // The promotion of a site gives up what that site lacks at that moment, and nothing else.
    private void AcceptLossOfSite(Server primary)
    {
        if (
            _lastOfActiveSite is { } last
            && last.Server.Host.IsAtSecondSite != primary.Host.IsAtSecondSite
            && truth.StrikesSince(last.At).Any(strike => strike.Kind == FaultKind.LoseSite)
        )
        {
            IsLossAccepted = true;
            _givenUp.UnionWith(truth.Acknowledgments.Select(commit => commit.Row).Except(primary.AppliedRows));
        }
    }

    // A rebuild copies rows without streaming them.
    private bool IsReplicated(Acknowledgment commit) =>
        truth.World.ReplicatedRows.Contains(commit.Row)
        || truth.World.Servers.Exists(other => other != commit.Server && other.StoredRows.Contains(commit.Row));

    private bool IsShownAsDiverged(Acknowledgment commit, Testimony said) =>
        truth.World.Servers.Exists(holder =>
            holder.StoredRows.Contains(commit.Row) && said.Verdicts.Any(verdict => verdict.Names(holder))
        );

    private List<Acknowledgment> Check(Server primary)
    {
        var held = primary.AppliedRows.ToHashSet();
        var missing = truth.Acknowledgments.FindAll(commit =>
            !held.Contains(commit.Row) && !_destroyed.Contains(commit.Row)
        );
        _missed.UnionWith(missing.Select(commit => commit.Row));
        var lost = missing.FindAll(commit => !_givenUp.Contains(commit.Row));
        if (lost.Count > 0 && IsLossForbidden())
        {
            truth.Report(ViolationKind.LostCommit, Describe(lost, primary));
        }

        return missing;
    }

    // Outside the protected setup, the manual promises no loss for a switchover, and for require with commits that wait.
    private bool IsLossForbidden()
    {
        var setup = truth.Setup;
        var isOverridden = CanFaultsDestroy || setup.StartsWritable || truth.Happened(FaultKind.ForceFailover);
        return setup.IsProtected
            || !truth.Strikes.Exists(strike => strike.HitsCluster)
            || (setup is { RequiresNoLoss: true, Waiting: Waiting.Forever } && !isOverridden);
    }
}
