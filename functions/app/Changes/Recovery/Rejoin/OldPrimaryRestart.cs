using Ham4Db.Core.Analysis;

namespace Ham4Db.Functions.Changes;

/// <summary>Tells whether a demoted primary has restarted since it failed. Pure.</summary>
internal static class OldPrimaryRestart
{
    // A supervisor can restart a server before the manager has noticed the failure.
    private static readonly TimeSpan JustBefore = TimeSpan.FromMilliseconds(500);

    /// <summary>The server's clock is never compared with the manager's, because the two may disagree.</summary>
    public static bool HasHappened(
        InstanceSnapshot server,
        DemotedInstance demotion,
        RecoveryRecord recovery,
        ClockMark clock
    )
    {
        if (recovery.Code == AnalysisCode.OutdatedPrimary)
        {
            return true;
        }

        if (server.StartedAt is { } current && demotion.ProcessStartedAt is { } failed)
        {
            return current != failed;
        }

        var failedAt = (recovery.NoticedAt ?? recovery.StartedAt) + clock.StepSince(demotion.Clock) - JustBefore;
        return server.FindStart() >= failedAt;
    }
}
