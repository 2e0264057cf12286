using Ham4Db.Core.Operations;

namespace Ham4Db.Functions.Changes;

/// <summary>Decides whether a step of an operator's command may delete a relay log with unapplied transactions.</summary>
internal static class RelayLogConsent
{
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(1);

    // The operator asked for the very statement that deletes it.
    private static readonly HashSet<string> Explicit =
    [
        StepAction.Reset,
        StepAction.Detach,
        StepAction.RepointInPlace,
        StepAction.Clone,
    ];

    // These delete it as a side effect, which is harmless while the server that sent it is running.
    private static readonly HashSet<string> Incidental =
    [
        StepAction.Start,
        StepAction.RepointByGtid,
        StepAction.RepointByPseudoGtid,
        StepAction.RepointUp,
        StepAction.RepointToSibling,
        StepAction.RepointToEquivalent,
        StepAction.ApplyToSource,
        StepAction.ApplyToSiblings,
        StepAction.Delay,
        StepAction.EnableGtid,
        StepAction.DisableGtid,
    ];

    /// <summary>False leaves it to the session, which refuses unless it finds the transactions applied or on the source.</summary>
    public static async Task<bool> IsGivenAsync(StepRun run, CancellationToken cancellationToken)
    {
        if (Explicit.Contains(run.Step.Action))
        {
            return true;
        }

        if (run.Step.Target.Engine != DatabaseEngine.MySql || !Incidental.Contains(run.Step.Action))
        {
            return false;
        }

        var status = (await run.Session.ProbeAsync(cancellationToken)).Replication;
        if (status is not { Source.IsValid: true })
        {
            return false;
        }

        return status.IsConnected
            || (await run.Engines.For(status.Source).PingAsync(status.Source, PingTimeout, cancellationToken)).IsAlive;
    }
}
