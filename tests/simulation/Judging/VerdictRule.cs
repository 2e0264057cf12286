using System.Text.Json;
using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Judging;

/// <summary>G8: what the managers say matches what clients get.</summary>
internal sealed class VerdictRule(Truth truth, WaitingRule waiting)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <returns>The verdicts of the managers that respond.</returns>
    public async Task<List<Verdict>> AskAsync()
    {
        var verdicts = await Task.WhenAll(truth.Site.Managers.Select(AskAsync));
        return [.. verdicts.OfType<Verdict>()];
    }

    public async Task<Testimony> HearAsync()
    {
        var manager = truth.Site.Managers.Find(one => one.Listening is not null) ?? truth.Site.Managers[0];
        var recoveries = Items(await manager.CallAsync("recoveries", body: null, RequestTimeout));
        var detections = Items(await manager.CallAsync("detections", body: null, RequestTimeout));
        return new(await AskAsync(), [.. recoveries.Select(RecoveryReport.Of)], [.. detections.Select(CodeOf)]);

        static string CodeOf(JsonElement record) =>
            (record.TryGetProperty("detection", out var detection) ? detection : record)
                .GetProperty("code")
                .GetString()!;
    }

    public bool IsProtectionRight(Verdict verdict) => verdict.Lacks.Count == 0 == truth.Setup.IsProtected;

    public void Conclude(Testimony said)
    {
        var isWatchedThroughout = truth.Strikes.TrueForAll(strike =>
            strike.HitsAgent
            || strike.HitsRouter
            || strike.IsSwitchover
            || strike.Kind
                is FaultKind.RollingRestart
                    or FaultKind.Rebuild
                    or FaultKind.ManagerDiskFull
                    or FaultKind.KillManager
                    or FaultKind.RestartManager
        );

        // Two faults of Ham4Db's own parts can leave work half done, which deserves an alert.
        var isRoutine = truth.Setup.IsProtected && truth.Strikes.Count == 1;
        var failure = said.Detections.FirstOrDefault(code =>
            isRoutine || code.StartsWith("dead", StringComparison.Ordinal)
        );
        if (isWatchedThroughout && failure is not null)
        {
            truth.Report(ViolationKind.FalseAlert, $"The alert {failure} was raised, although no server has failed.");
        }

        foreach (
            var recovery in said.Recoveries.Where(one =>
                one is { Kind: "deadPrimary" or "plannedTakeover", Result: "succeeded" }
            )
        )
        {
            CheckSuccess(recovery);
        }
    }

    private static List<JsonElement> Items(ApiResponse? response) =>
        response is { Status: 200 } ? [.. JsonElement.Parse(response.Body).EnumerateArray()] : [];

    // G5: a successor that no fault has touched must have committed.
    private void CheckSuccess(RecoveryReport recovery)
    {
        var successor = truth.World.Find(recovery.Successor);
        var hasCommitted = truth.Acknowledgments.Exists(commit => commit.Server == successor);
        var causes = recovery.Kind == "deadPrimary" ? 1 : 0;
        if (successor is not null && !hasCommitted && truth.Strikes.Count(strike => strike.HitsCluster) <= causes)
        {
            truth.Report(
                ViolationKind.FalseSuccess,
                $"A recovery succeeded, but {successor} has never acknowledged a commit."
            );
        }
    }

    private async Task<Verdict?> AskAsync(Manager manager)
    {
        var asked = truth.Now;
        var verdict = Verdict.Of(await manager.CallAsync("clusters", body: null, RequestTimeout));

        // A router that has just been corrected may not have had a client yet.
        var servedAt = truth.IsRoutedTo(truth.Primary) ? truth.LastCommitAt : truth.LastServedAt;
        if (verdict is { SaysAllIsWorking: true } && asked - servedAt > truth.Notice)
        {
            truth.Report(
                ViolationKind.FalseHealth,
                $"No commit has succeeded for {truth.Notice.TotalSeconds} s, and {manager} says {verdict}"
            );
        }

        var since = asked - truth.Notice;
        var isWorking =
            truth.IsServing && truth.WritingSince < since && truth.StrikesSince(since).All(strike => strike.HitsAgent);
        if (verdict is { State: "down" } && isWorking)
        {
            truth.Report(ViolationKind.FalseAlert, $"Commits succeed, and {manager} says {verdict}");
        }

        CheckFormerPrimary(manager, verdict);
        CheckWait(manager, verdict, since);
        return verdict;
    }

    private void CheckWait(Manager manager, Verdict? verdict, TimeSpan since)
    {
        if (
            truth.Setup.IsProtected
            && verdict is not null
            && waiting.FindAwaited(manager, since).Find(server => !verdict.Names(server)) is { } unnamed
        )
        {
            truth.Report(ViolationKind.SilentWait, $"Writes wait for {unnamed}, and {manager} says {verdict}");
        }
    }

    // These reasons page an operator, and a protected cluster needs none after one failure of a host.
    private void CheckFormerPrimary(Manager manager, Verdict? verdict)
    {
        var isRepaired = truth.IsWriting && truth.Now - truth.WritingSince > truth.Notice;
        if (
            truth.Setup is { IsProtected: true, StandbyServers: 0 }
            && isRepaired
            && truth.Strikes is [{ Kind: FaultKind.KillServer or FaultKind.PowerFailure or FaultKind.IsolateServer }]
            && verdict?.Codes.Any(code => code is "former-primary-not-fenced" or "former-primary-diverged") == true
        )
        {
            truth.Report(ViolationKind.FalseAlert, $"No commit is at risk, and {manager} says {verdict}");
        }
    }
}
