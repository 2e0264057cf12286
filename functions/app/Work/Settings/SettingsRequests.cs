using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Accepts planned changes of settings, one at a time for each cluster.</summary>
internal sealed class SettingsRequests(
    FleetStore store,
    WorkRunner<SettingsChange> runner,
    Audit audit,
    TimeProvider time
)
{
    /// <param name="plan">The change.</param>
    /// <param name="latest">The cluster's latest change, as it was before the plan was made.</param>
    /// <param name="names">The settings that the request names. Their values may be secret.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationException">Another change was started since.</exception>
    public async Task<SettingsChange> StartAsync(
        SettingsChange plan,
        SettingsChange? latest,
        IEnumerable<string> names,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        if (plan.Steps.Count == 0)
        {
            return plan with { State = SetupState.Succeeded };
        }

        var running = plan with { State = SetupState.Running, StepStartedAt = time.GetUtcNow() };
        var stored = await store.SettingsChanges.ChangeAsync(
            plan.Name,
            now => now?.Uid == latest?.Uid ? running : null,
            cancellationToken
        )
            ?? throw SetupAttempt.NotYet(
                "Another change of these settings has just started. Try again when it has ended."
            );
        await audit.WriteAsync(
            SettingsDriver.AuditKind,
            plan.ClusterId,
            instance: null,
            caller,
            $"A change of these settings was requested: {string.Join(", ", names.DefaultIfEmpty("access rules"))}."
        );
        await runner.ClaimAsync(stored, caller.Client, CancellationToken.None);
        return stored;
    }
}
