namespace Ham4Db.Functions.Changes;

/// <summary>
/// The one rule for overwriting a server's data, by a rewind, a build, a clone or a rebuild. Without an operator's
/// order, it takes proof from the logs or a complete copy of what would vanish. A role or a fence proves nothing. Pure.
/// </summary>
public static class ReplacementGate
{
    /// <summary>Why the data must stay, and the command that goes on; null if it may be replaced.</summary>
    /// <param name="key">The server.</param>
    /// <param name="replacement">Who wants it, and how it is done.</param>
    /// <param name="export">The export of what only this server has; null if none was made.</param>
    /// <param name="proof">What the logs prove about that.</param>
    public static string? WhyNot(InstanceKey key, Replacement replacement, ExportOutcome? export, LogProof proof)
    {
        if (Allows(key.Engine, replacement, export, proof))
        {
            return null;
        }

        var finding = export?.Note ?? $"{key} may have the only copy of commits, and its agent cannot export them.";
        var remedy = (export, key.Engine) switch
        {
            ({ HasFailed: true }, _) => "Fix the cause and repeat the request.",
            (null, _) => $"Upgrade the agent, and run 'ham4db rebuild {key}'.",
            (_, DatabaseEngine.OpenGauss) =>
                $"Inspect it, and then overwrite it with 'ham4db rebuild {key} --confirm'.",
            _ => $"'ham4db rebuild {key}' keeps the old data.",
        };
        return $"{finding} The data was not changed. {remedy}";
    }

    private static bool Allows(DatabaseEngine engine, Replacement replacement, ExportOutcome? export, LogProof proof)
    {
        if (replacement == Replacement.Forced || proof == LogProof.NothingOwn || export is { IsComplete: true })
        {
            return true;
        }

        return replacement switch
        {
            _ when export is { HasFailed: true } => false,
            Replacement.KeepsTables => true,
            // PostgreSQL then keeps its old data directory, and openGauss has saved all of its WAL.
            Replacement.Requested => export is null || engine != DatabaseEngine.MySql,
            // Only where no export can be complete does the weaker proof take its place.
            _ => proof == LogProof.NeverAcknowledged && (export is null || engine == DatabaseEngine.OpenGauss),
        };
    }
}
