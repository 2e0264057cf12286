using System.Globalization;
using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Decisions;

/// <summary>The one log line that says how a recovery ended.</summary>
internal static partial class OutcomeLog
{
    public static void Write(ILogger logger, RecoveryRecord ended)
    {
        var level = ended.Result == RecoveryResult.Succeeded ? LogLevel.Information : LogLevel.Warning;
        if (logger.IsEnabled(level))
        {
            var outcome = Describe(ended);
            Ended(logger, level, ended.Uid, ended.Kind, ended.Failed, outcome);
        }
    }

    internal static string Describe(RecoveryRecord ended)
    {
        var seconds = (ended.EndedAt!.Value - ended.StartedAt).TotalSeconds.ToString(
            "0.00",
            CultureInfo.InvariantCulture
        );
        var result =
            ended.Result == RecoveryResult.Degraded ? "ended degraded" : ended.Result.ToString().ToLowerInvariant();
        List<string> sentences = [$"{result} after {seconds} s."];
        if (
            ended is
            { Kind: RecoveryKind.DeadPrimary or RecoveryKind.PlannedTakeover, Successor: { } successor, Plan: var plan }
        )
        {
            sentences.Add($"{successor} is the new primary.");
            sentences.Add($"Data loss: {plan?.Loss.Verdict?.ToString().ToLowerInvariant() ?? "unknown"}.");
            if (plan?.Loss is { Verdict: LossVerdict.Possible } doubt && !ended.Errors.Contains(doubt.Description))
            {
                sentences.Add(doubt.Description);
            }
        }

        if (ended.LostReplicas.Count > 0)
        {
            sentences.Add($"Left behind: {string.Join(", ", ended.LostReplicas)}.");
        }

        return string.Join(' ', sentences.Concat(ended.Errors));
    }

    [LoggerMessage(EventId = 3951, Level = LogLevel.Warning, Message = "{Problem}")]
    internal static partial void NotRejoined(ILogger logger, string problem);

    [LoggerMessage(EventId = 1078, Message = "Recovery {Uid} ({Kind}) of {Instance} {Outcome}")]
    private static partial void Ended(
        ILogger logger,
        LogLevel level,
        string uid,
        RecoveryKind kind,
        InstanceKey instance,
        string outcome
    );
}
