namespace Ham4Db.Election.Managers;

/// <summary>Chooses the next step. The first row that matches applies, and no row undoes anything.</summary>
public static class DecisionTable
{
    /// <summary>How long a manager that has collected promises is left alone to assign its record.</summary>
    public static readonly TimeSpan PlanningTime = TimeSpan.FromSeconds(2);

    /// <summary>How long a candidate may apply nothing before the member with the best log replaces it.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(10);

    /// <summary>Decides without side effects.</summary>
    public static Decision Decide(Survey survey, Intent intent)
    {
        if (survey.Records is not [.., var newest])
        {
            return new Wait(Obstacle.UnknownTerm, []);
        }

        // A voter without an identity could never be part of its term's majority, even after it has come up.
        var areVotersKnown = intent.Rules.Voters().All(name => survey.IdOf(name) is not null);
        var rules = intent.Rules.Revision > newest.Rules.Revision && areVotersKnown ? intent.Rules : newest.Rules;
        var primary = survey.Of(newest.Primary, newest);
        var hasFailed = intent.FailedTerm == newest.Term;
        var isSwitching = IsSwitchoverReady(survey, primary, intent.SwitchTo);
        var blocksCopy =
            intent.CopiesPrimary
            && (primary?.Activity == Activity.Open || (primary?.IsLive() == true && intent.HasWaitingCommit))
            && !newest.Rules.CanCommit(newest.Primary, name => survey.Of(name)?.Activity == Activity.Following);
        var staysPrimary = primary?.IsLive() == true && !hasFailed && !isSwitching && !blocksCopy;
        var isCurrent = survey.HighestTerm == newest.Term && survey.Reports.All(report => Knows(newest, report));

        // 1. The primary leads as desired.
        var keep = staysPrimary && primary!.Acted == newest.Term ? new Keep(newest, IsOpen(primary)) : null;
        if (
            keep is not null
            && isCurrent
            && rules.Revision == newest.Rules.Revision
            && !primary!.NeedsRenewal
            && !newest.IsFirst()
        )
        {
            return keep;
        }

        // 2. A promise has no record yet.
        var patience = PlanningTime + intent.Backoff;
        if (survey.Reports.Any(report => report.Promised > newest.Term && report.PromiseAge < patience))
        {
            return new Wait(Obstacle.RecentPromise, []);
        }

        // 3. The newest record was never led, and still can be.
        if (isCurrent && CanBeLed(survey, newest))
        {
            return new Finish(newest);
        }

        // 4. The primary works, but something else must change.
        if (staysPrimary && rules.CanCommit(newest.Primary, survey.Runs))
        {
            var renewal = Safety.Judge(survey.AfterPromises(newest.Primary), acceptsLoss: false);
            if (renewal.Obstacle is null)
            {
                return new Renew(newest.Primary, rules);
            }
        }

        // 5. The primary must be replaced. Otherwise, 6: wait.
        var mayReplace = hasFailed || isSwitching || blocksCopy || HasEnded(survey, newest);
        var election = new Elect(CandidatesOf(survey, newest, intent, isSwitching), rules);
        var wait = FindObstacle(survey.AfterPromises(keptPrimary: null), election, intent.AcceptsLoss);
        if (mayReplace && wait is null)
        {
            return election;
        }

        if (hasFailed && intent.IsForced && survey.Best is not null)
        {
            var forced = new Elect(election.Candidates, Planner.WithoutSilentVoters(rules, survey), IsForced: true);
            return Planner.ChooseCandidate(survey, forced) is null ? new Wait(Obstacle.NoCandidate, []) : forced;
        }

        return keep is not null && survey.HighestTerm == newest.Term
            ? keep
            : wait ?? new Wait(Obstacle.PrimaryMayWork, [newest.Primary]);
    }

    private static bool IsOpen(Report primary) => primary.Activity == Activity.Open;

    private static bool Knows(TermRecord record, Report report) =>
        record.Rules.Find(report.Name) is null || record.Names(report.Name, report.Id);

    private static bool IsSwitchoverReady(Survey survey, Report? primary, string? target) =>
        primary is { Activity: Activity.Paused }
        && target is not null
        && target != primary.Name
        && survey.Of(target) is { HasBacklog: false } candidate
        && candidate.Log >= primary.Log;

    private static bool CanBeLed(Survey survey, TermRecord record)
    {
        if (survey.Of(record.Primary, record) is not { } candidate || candidate.Acted >= record.Term)
        {
            return false;
        }

        var canFetch =
            record.Donor is { } donor && survey.Of(donor.Name)?.Log == record.Base && candidate.Log < record.Base;
        var canReachBase = (candidate.Log == record.Base || canFetch) && !HasStalled(survey, record);
        return (record.IsRenewal() ? candidate.IsLive() : canReachBase)
            && (record.IsForced || record.Rules.CanCommit(record.Primary, survey.Runs))
            && record.Checked.All(voters => voters.HasMajority(survey.Reports));
    }

    private static bool HasStalled(Survey survey, TermRecord record) =>
        survey.Of(record.Primary, record) is { } candidate
        && candidate.Promised == record.Term
        && candidate.Acted < record.Term
        && candidate.StalledFor > StallLimit;

    // The promotion gate protects a primary that may work. It is not asked about a term that can never commit again.
    private static bool HasEnded(Survey survey, TermRecord record)
    {
        if (survey.Of(record.Primary) is { } primary && !primary.IsLive() && !MayReturn(primary, record))
        {
            return true;
        }

        // A silent candidate has had its time if no replica has joined it. In a renewal, it may still commit.
        var isLate =
            !record.IsRenewal()
            && survey.Of(record.Primary) is null
            && survey.Reports.Any(report => report.Promised == record.Term && report.PromiseAge > PlanningTime);
        return !record.Rules.CanCommit(record.Primary, name =>
            survey.Of(name) is not { } report || MayAcknowledge(report)
        );

        bool MayAcknowledge(Report report) =>
            report.Promised <= record.Term
            && Knows(record, report)
            && !(isLate && report.Acted < record.Term && !report.NeedsRebuild);
    }

    // A primary that is down may be restarting in an orderly way, which is only a pause.
    private static bool MayReturn(Report primary, TermRecord record) =>
        primary is { Log: null, IsForked: false }
        && primary.Acted == record.Term
        && primary.Promised == record.Term
        && record.Names(primary.Name, primary.Id);

    private static IReadOnlyList<string>? CandidatesOf(
        Survey survey,
        TermRecord newest,
        Intent intent,
        bool isSwitching
    )
    {
        if (isSwitching)
        {
            return [intent.SwitchTo!];
        }

        // A primary that the gate has given up, or a candidate that has stalled, is only the last resort.
        if (intent.FailedTerm == newest.Term || HasStalled(survey, newest))
        {
            var byLog = survey.Reports.OrderByDescending(report => report.Log).Select(report => report.Name);
            return [.. (intent.Candidates ?? byLog).OrderBy(name => name == newest.Primary)];
        }

        return intent.Candidates;
    }

    private static Wait? FindObstacle(Survey survey, Elect election, bool acceptsLoss)
    {
        var verdict = Safety.Judge(survey, acceptsLoss);
        if (verdict.Obstacle is { } obstacle)
        {
            return new Wait(obstacle, verdict.Awaited);
        }

        return Planner.ChooseCandidate(survey, election) is null
            ? new Wait(Obstacle.NoCandidate, [.. election.Rules.Voters().Where(name => !survey.Runs(name))])
            : null;
    }
}
