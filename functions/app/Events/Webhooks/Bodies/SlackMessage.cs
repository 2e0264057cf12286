using System.Text;
using System.Text.Json.Nodes;

namespace Ham4Db.Functions.Events;

/// <summary>A message for an incoming webhook of Slack: a text for notifications, and blocks.</summary>
internal static class SlackMessage
{
    // Slack takes at most ten fields in a section.
    private const int MaxFields = 10;

    // And 2,000 characters in a field, markup included.
    private const int MaxText = 1900;

    public static JsonObject Of(HookEvent hook) =>
        new()
        {
            ["text"] = $"{Icon(HookText.Mood(hook))} {Escape(HookText.Title(hook))}",
            ["blocks"] = new JsonArray(
                new JsonObject
                {
                    ["type"] = "section",
                    ["text"] = Markdown($"{Icon(HookText.Mood(hook))} *{Escape(HookText.Title(hook))}*"),
                },
                new JsonObject
                {
                    ["type"] = "section",
                    ["fields"] = new JsonArray([
                        .. HookText
                            .Facts(hook)
                            .Take(MaxFields)
                            .Select(fact => Markdown($"*{fact.Name}*\n{Escape(fact.Value)}")),
                    ]),
                }
            ),
        };

    private static JsonObject Markdown(string text) =>
        new()
        {
            ["type"] = "mrkdwn",
            ["text"] = text,
            ["verbatim"] = true,
        };

    // The three characters that Slack's markup asks to be escaped: without them no link and no mention can be made of a host name. It is cut as it is sent, and between characters.
    private static string Escape(string text)
    {
        var escaped = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            var piece = rune.Value switch
            {
                '&' => "&amp;",
                '<' => "&lt;",
                '>' => "&gt;",
                _ => rune.ToString(),
            };
            if (escaped.Length + piece.Length > MaxText)
            {
                return escaped.Append('…').ToString();
            }
            escaped.Append(piece);
        }

        return escaped.ToString();
    }

    private static string Icon(HookSeverity mood) =>
        mood switch
        {
            HookSeverity.Good => ":white_check_mark:",
            HookSeverity.Warning => ":warning:",
            HookSeverity.Bad => ":rotating_light:",
            _ => ":information_source:",
        };
}
