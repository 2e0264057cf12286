using Ham4Db.Core.Ports;
using Ham4Db.Election;
using Ham4Db.Election.Managers;

namespace Ham4Db.Functions.Changes;

/// <summary>Kills the clients whose locks may keep an election's candidate from accepting writes, such as reports and backups.</summary>
public sealed class CandidateRelease(EngineRegistry engines, TimeProvider time)
{
    /// <summary>How long a server may make no progress before its clients are killed, and again.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>The members that keep the newest term from opening.</summary>
    public static IReadOnlyList<string> FindStalled(Survey seen)
    {
        if (seen.Records is not [.., var record] || record.IsFirst() || seen.Settled >= record.Term)
        {
            return [];
        }

        // A candidate that leads cannot open before a replica has linked to it, which first applies its relay log.
        var needed =
            seen.Of(record.Primary)?.IsLive() == true
                ? record.Rules.AcknowledgersOf(record.Primary).ToList()
                : [record.Primary, record.Donor?.Name ?? record.Primary];
        return
        [
            .. seen
                .Reports.Where(report => report is { Activity: Activity.None, Log: not null })
                .Where(report => needed.Contains(report.Name))
                .Where(report => IsApplierStalled(report) || HasFailedInTerm(report))
                .Select(report => report.Name),
        ];

        static bool IsApplierStalled(Report report) => report.HasBacklog && report.StalledFor > Patience;

        bool HasFailedInTerm(Report report) => report.Acted == record.Term && report.PromiseAge > Patience;
    }

    /// <summary>Leaves a server alone that accepts writes, because a killed commit can succeed on MariaDB.</summary>
    public async Task ReleaseAsync(InstanceKey key)
    {
        using var deadline = new Deadline(ProbeTimeouts.Patient, time, CancellationToken.None);
        try
        {
            await using var session = await engines
                .For(key)
                .OpenUncheckedAsync(key, ProbeTimeouts.Patient, deadline.Token);
            if ((await session.ProbeAsync(deadline.Token)).IsReadOnly)
            {
                await session.KillClientConnectionsAsync(deadline.Token);
            }
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or OperationCanceledException)
        {
            // A later pass tries again, or replaces the candidate.
        }
    }
}
