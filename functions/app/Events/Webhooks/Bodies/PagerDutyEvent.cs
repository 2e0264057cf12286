using System.Text.Json;
using System.Text.Json.Nodes;

namespace Ham4Db.Functions.Events;

/// <summary>
/// An event of PagerDuty's Events API v2. What is about one instance of one cluster has one key: a detection or a failed recovery triggers,
/// a recovery that succeeds and a detection that has ended resolve.
/// </summary>
internal static class PagerDutyEvent
{
    private const int MaxKeyLength = 255;

    public static JsonObject Of(HookEvent hook, string routingKey)
    {
        var resolves = Resolves(hook);
        var key = KeyOf(hook);
        var message = new JsonObject
        {
            ["routing_key"] = routingKey,
            ["event_action"] = resolves ? "resolve" : "trigger",
            ["dedup_key"] = key.Length <= MaxKeyLength ? key : key[..MaxKeyLength],
        };
        if (resolves)
        {
            return message;
        }
        message["payload"] = new JsonObject
        {
            ["summary"] = HookText.Title(hook),
            ["source"] = hook.Subject.Length > 0 ? hook.Subject : "ham4db",
            ["severity"] = HookText.Mood(hook) switch
            {
                HookSeverity.Bad => "critical",
                HookSeverity.Warning => "error",
                _ => "info",
            },
            ["timestamp"] = hook.At.ToString("O"),
            ["component"] = hook.Fields.InstanceType,
            ["group"] = VisibleText.Of(hook.ClusterTitle),
            ["class"] = hook.Fields.FailureType,
            ["custom_details"] = JsonSerializer.SerializeToNode(
                HookText.Facts(hook).ToDictionary(fact => fact.Name, fact => fact.Value)
            ),
        };
        return message;
    }

    /// <summary>Whether an event resolves the incident that an earlier one would open.</summary>
    public static bool Supersedes(HookEvent later, HookEvent earlier) =>
        Resolves(later) && !Resolves(earlier) && earlier.At <= later.At && KeyOf(later) == KeyOf(earlier);

    // A healthy cluster can be unprotected, so its verdict must not resolve that incident.
    private static string KeyOf(HookEvent hook) =>
        $"ham4db/{hook.Fields.ClusterId}/{(HookPoint.Chooses(HookPoint.ProtectionLost, hook.Point) ? "protection" : hook.Subject)}";

    private static bool Resolves(HookEvent hook) =>
        HookText.Mood(hook) is HookSeverity.Good
        || hook.Point
            is HookPoint.PostPrimaryFailover
                or HookPoint.PostIntermediateFailover
                or HookPoint.PostGracefulTakeover
                or HookPoint.PostFailover;
}
