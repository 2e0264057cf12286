using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>The one rule for when writes may stay stopped: every running manager has a <see cref="WaitReason"/>.</summary>
internal sealed class WaitingRule(Truth truth, Damage damage, LossRule losses)
{
    private Dictionary<(Manager, Server), TimeSpan> _awaitedSince = [];

    public bool IsWaitingRight => truth.RunningManagers.All(manager => FindWait(manager) is not null);

    private List<Server> ActiveSite =>
        truth.World.Servers.FindAll(server => server.Host.IsAtSecondSite == truth.Primary.Host.IsAtSecondSite);

    public void OnTick()
    {
        var managers = !truth.IsServing && IsWaitingRight ? truth.RunningManagers : [];
        _awaitedSince = managers
            .SelectMany(manager => FindWait(manager)!.Awaited, (manager, server) => (manager, server))
            .ToDictionary(pair => pair, pair => _awaitedSince.GetValueOrDefault(pair, truth.Now));
    }

    /// <summary>The servers that a manager has rightly awaited from a moment until now.</summary>
    public List<Server> FindAwaited(Manager manager, TimeSpan since)
    {
        var lasting = truth.World.Servers.FindAll(server =>
            _awaitedSince.GetValueOrDefault((manager, server), TimeSpan.MaxValue) < since
        );
        return lasting.Count == 0 ? [] : [.. lasting.Intersect(FindWait(manager)?.Awaited ?? [])];
    }

    private Wait? FindWait(Manager manager)
    {
        var site = ActiveSite;
        var silent = truth.World.Servers.FindAll(server => !damage.Reaches(manager, server));
        var reached = site.Except(silent).ToList();
        var missing = site.Except(reached).Except(truth.Forgotten).ToList();
        if (CountConnected(reached) * 2 <= site.Count)
        {
            return new(WaitReason.NoMajority, missing);
        }

        var primary = truth.Primary;
        var acknowledgers = site.FindAll(server => truth.Setup.MayAcknowledge(server.Number, primary.Number));
        var hasPrimary = reached.Contains(primary) && !damage.WasRestoredSinceLastCommit(primary);
        if (!hasPrimary && !acknowledgers.TrueForAll(server => reached.Contains(server) && damage.HasIntactLog(server)))
        {
            return new(WaitReason.LastCopy, [.. acknowledgers.Append(primary).Intersect(silent)]);
        }

        if (!CanCommit(reached.FindAll(server => !server.IsDiskFull && !truth.TakenOut.Contains(server))))
        {
            return new(WaitReason.NoAcknowledger, missing);
        }

        var otherSite = silent.Except(site).ToList();
        var mayHaveTakenOver =
            site.TrueForAll(damage.WasDownSinceLastCommit) || otherSite.Exists(truth.WasSentPromotion);
        if (mayHaveTakenOver && otherSite.Exists(one => otherSite.Exists(other => MayWorkTogether(one, other))))
        {
            return new(WaitReason.SilentSite, otherSite);
        }

        return losses.AreRowsDestroyed ? new(WaitReason.RowsDestroyed, []) : null;
    }

    // The size of the largest group in which each server reaches every other.
    private int CountConnected(List<Server> servers)
    {
        if (servers is not [var first, .. var others])
        {
            return 0;
        }

        var neighbors = others.FindAll(other => truth.Connects(first.Host, other.Host));
        return Math.Max(1 + CountConnected(neighbors), CountConnected(others));
    }

    private bool CanCommit(List<Server> servers) =>
        servers.Exists(one =>
            servers.Exists(other => MayWorkTogether(one, other) && truth.Connects(one.Host, other.Host))
        );

    private bool MayWorkTogether(Server primary, Server acknowledger) =>
        primary.Number != truth.Setup.ReportingServer
        && truth.Setup.MayAcknowledge(acknowledger.Number, primary.Number);
}
