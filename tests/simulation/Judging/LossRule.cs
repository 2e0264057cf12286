using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>G2: a primary that commits has every acknowledged row. Where the setup allows a loss, it must be reported.</summary>
internal sealed class LossRule(Truth truth)
{
    private readonly HashSet<long> _destroyed = [];
    private readonly Dictionary<long, Acknowledgment> _missed = [];
    private (SimProcess? Process, int Reign) _checked;
    private int _exitsSeen;

    /// <summary>A restore or an unsynced log, and then a crash, has taken the last copy of a row. No manager can prevent that.</summary>
    public bool AreRowsDestroyed => _destroyed.Count > 0;

    private bool CanFaultsDestroy => truth.Setup.SkipsSync || truth.Happened(FaultKind.RestoreServer);

    public void OnChange()
    {
        var exits = truth.World.Servers.Sum(server => server.Exits) + truth.Strikes.Count;
        if (exits != _exitsSeen && CanFaultsDestroy)
        {
            var stored = truth.World.Servers.SelectMany(server => server.StoredRows).ToHashSet();
            _destroyed.UnionWith(
                truth
                    .Acknowledgments.Select(commit => commit.Row)
                    .Where(row => !stored.Contains(row) && !_missed.ContainsKey(row))
            );
        }

        _exitsSeen = exits;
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

        if (server == truth.Primary && _checked != (server.Process, server.Reign))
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

        if (
            truth.Setup.IsProtected
            && _missed.Count + _destroyed.Count == 0
            && said.ClaimsLoss
            && !truth.Happened(FaultKind.LoseSite)
        )
        {
            truth.Report(
                ViolationKind.FalseLoss,
                $"A recovery reports lost data, although no acknowledged row is missing. {string.Join(' ', said.Recoveries.Select(one => one.LossText))}"
            );
        }
    }

    private static string Describe(List<Acknowledgment> missing, Server primary) =>
        $"{primary} lacks {missing.Count} acknowledged rows; {missing[0].Server} acknowledged the first at {missing[0].At.TotalSeconds:0.000}.";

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
        missing.ForEach(commit => _missed[commit.Row] = commit);
        if (missing.Count > 0 && IsLossForbidden())
        {
            truth.Report(ViolationKind.LostCommit, Describe(missing, primary));
        }

        return missing;
    }

    // Outside the protected setup, the manual promises no loss for a switchover, and for require with commits that wait.
    private bool IsLossForbidden()
    {
        var setup = truth.Setup;
        var isOverridden = CanFaultsDestroy || setup.StartsWritable || truth.Happened(FaultKind.ForceFailover);
        if (truth.Happened(FaultKind.LoseSite))
        {
            return false;
        }

        return setup.IsProtected
            || !truth.Strikes.Exists(strike => strike.HitsCluster)
            || (setup is { RequiresNoLoss: true, Waiting: Waiting.Forever } && !isOverridden);
    }
}
