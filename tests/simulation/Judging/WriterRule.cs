namespace Ham4Db.Simulator.Judging;

/// <summary>G1: once a successor has acknowledged a commit, no commit that begins later succeeds on its predecessor.</summary>
internal sealed class WriterRule(Truth truth)
{
    private Acknowledgment? _firstOfNewest;
    private TimeSpan? _overlapSince;
    private TimeSpan _overlapSeenAt;

    public void OnAcknowledged(Acknowledgment commit)
    {
        if (_firstOfNewest is not { } newest || commit.Reign > newest.Reign)
        {
            _firstOfNewest = commit;
            return;
        }

        if (commit.Server == newest.Server || commit.BeganAt < newest.At)
        {
            return;
        }

        if (truth.Setup.IsProtected)
        {
            truth.Report(
                ViolationKind.TwoWriters,
                $"{commit.Server} acknowledged a commit after its successor {newest.Server} had."
            );
        }
        else if (CouldHaveFenced(commit))
        {
            truth.Report(
                ViolationKind.TwoWriters,
                $"{commit.Server} keeps acknowledging commits beside {newest.Server}, although the managers reach both."
            );
        }
    }

    // Outside the protected setup, a second writer is possible until a manager reaches it.
    private bool CouldHaveFenced(Acknowledgment commit)
    {
        var isInterrupted = truth.Now - _overlapSeenAt > Truth.Gap;
        _overlapSeenAt = truth.Now;
        if (_overlapSince is null || isInterrupted || truth.Strikes.Exists(strike => strike.EndedAt is null))
        {
            _overlapSince = truth.Now;
        }

        return commit.At - _overlapSince > truth.Notice;
    }
}
