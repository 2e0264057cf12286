using Ham4Db.Core.Health;

namespace Ham4Db.Functions.Work;

/// <summary>What <c>check</c> says about a cluster's drills. Pure.</summary>
internal static class LastDrill
{
    /// <param name="jobs">The cluster's jobs, the latest first.</param>
    /// <param name="cluster">Its name in commands.</param>
    /// <param name="isProtected">Only such a cluster can have a drill, so no other is told that it has had none.</param>
    public static IEnumerable<CheckLine> Check(IEnumerable<Job> jobs, string cluster, bool isProtected) =>
        jobs.FirstOrDefault(job => job.Drill is not null && !job.IsOpen()) switch
        {
            { State: JobState.Succeeded } last =>
            [
                new(
                    CheckTopic.Drill,
                    CheckStatus.Pass,
                    $"The last drill succeeded at {last.Drill!.StruckAt:u}. {last.Message}"
                ),
            ],
            { } last =>
            [
                new(
                    CheckTopic.Drill,
                    CheckStatus.Warn,
                    $"The last drill failed at {last.Drill!.StruckAt:u}. {last.Message}",
                    $"ham4db drill {cluster} --confirm"
                ),
            ],
            null when isProtected =>
            [
                new(
                    CheckTopic.Drill,
                    CheckStatus.Pass,
                    $"No failover has been rehearsed. To do that, run 'ham4db drill {cluster} --confirm'."
                ),
            ],
            null => [],
        };
}
