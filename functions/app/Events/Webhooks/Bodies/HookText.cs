namespace Ham4Db.Functions.Events;

/// <summary>An event in words for people, each a text that can be seen on one line. Markup in what comes from servers is escaped by who uses it.</summary>
internal static class HookText
{
    private const int MaxLength = 1000;

    /// <summary>What happened, as one line.</summary>
    public static string Title(HookEvent hook)
    {
        var (fields, cluster) = (hook.Fields, hook.ClusterTitle);
        var successor = hook.Successor.Length == 0 ? "nobody" : hook.Successor;
        return Short(
            hook.Point switch
            {
                HookPoint.Detection => $"{cluster}: {fields.FailureType} on {hook.Subject}",
                HookPoint.DetectionEnded =>
                    $"{cluster}: {hook.Subject} is healthy again ({fields.FailureType} has ended)",
                HookPoint.PostPrimaryFailover => $"{cluster}: {successor} is the new primary; {hook.Subject} was lost",
                HookPoint.PostGracefulTakeover => $"{cluster}: switchover from {hook.Subject} to {successor}",
                HookPoint.PostIntermediateFailover =>
                    $"{cluster}: replicas of {hook.Subject} replicate from {successor} now",
                HookPoint.PostFailover => $"{cluster}: {hook.Subject} was repaired",
                HookPoint.PostUnsuccessfulFailover when HasReturned(hook) =>
                    $"{cluster}: {hook.Subject} responds again and was not replaced",
                HookPoint.PostUnsuccessfulFailover => $"{cluster}: recovery of {hook.Subject} FAILED",
                HookPoint.PostTakePrimary => $"{cluster}: {successor} has changed places with {hook.Subject}",
                HookPoint.HealthChanged => $"{cluster} is {(fields.Health == "atRisk" ? "at risk" : fields.Health)}",
                HookPoint.PrimaryChanged => $"{cluster}: {successor} is the primary",
                HookPoint.ProtectionLost => $"{cluster} is not protected",
                HookPoint.ProtectionRestored => $"{cluster} is protected again",
                HookPoint.Test => "Ham4Db: this is a test, nothing happened",
                _ => $"{cluster}: {hook.Point} of {hook.Subject}",
            }
        );
    }

    /// <summary>Whether it is good news, bad news or neither.</summary>
    public static HookSeverity Mood(HookEvent hook) =>
        hook.Point switch
        {
            HookPoint.Detection or HookPoint.ProtectionLost => HookSeverity.Warning,
            HookPoint.PostUnsuccessfulFailover => HasReturned(hook) ? HookSeverity.Warning : HookSeverity.Bad,
            HookPoint.Test => HookSeverity.Neutral,
            HookPoint.HealthChanged when hook.Fields.Health == "down" => HookSeverity.Bad,
            HookPoint.HealthChanged => hook.Fields.Health == "healthy" ? HookSeverity.Good : HookSeverity.Warning,
            _ when hook.Fields.Result == "degraded" || hook.Fields.LostReplicas.Count > 0 => HookSeverity.Warning,
            _ => HookSeverity.Good,
        };

    /// <summary>What there is to know beside the title, as names and values.</summary>
    public static IReadOnlyList<(string Name, string Value)> Facts(HookEvent hook)
    {
        var fields = hook.Fields;
        (string Name, string Value)[] all =
        [
            ("Cluster", hook.ClusterTitle),
            ("Instance", hook.Subject),
            ("Finding", fields.FailureDescription),
            ("Runbook", fields.RunbookUrl.Length > 0 ? fields.RunbookUrl : fields.Runbook),
            ("Result", fields.Result),
            ("Successor", hook.Successor),
            ("Replicas left behind", string.Join(", ", fields.LostReplicas)),
            ("Errors", string.Join(' ', fields.Errors)),
            ("Requested by", fields.Actor),
            ("Incident", fields.IncidentId ?? ""),
            ("Recovery", fields.RecoveryUID),
            ("Time", hook.At.ToString("u")),
        ];
        return [.. all.Where(fact => fact.Value.Length > 0).Select(fact => (fact.Name, Short(fact.Value)))];
    }

    // A failover gives way to a primary that returns, as after a reboot. That needs nobody at night.
    private static bool HasReturned(HookEvent hook) =>
        hook.Fields.Errors is [var only] && only.StartsWith($"{hook.Subject} responds again", StringComparison.Ordinal);

    private static string Short(string text)
    {
        var visible = VisibleText.Of(text);
        if (visible.Length <= MaxLength)
        {
            return visible;
        }
        // Never half a character.
        return visible[..(char.IsHighSurrogate(visible[MaxLength - 1]) ? MaxLength - 1 : MaxLength)] + "…";
    }
}
