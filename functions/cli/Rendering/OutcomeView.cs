namespace Ham4Db.Cli.Rendering;

/// <summary>The end of a recovery that a command waited for.</summary>
internal static class OutcomeView
{
    // orchestrator's routes have no member for the result, so the service marks it in the message.
    private const string DegradedMark = "(degraded)";

    /// <summary>Shows a sentence, and after it what the service's message says is missing.</summary>
    public static void Show(Screen screen, string sentence, string message)
    {
        var mark = message.IndexOf(DegradedMark, StringComparison.Ordinal);
        var missing = mark < 0 || sentence == message ? "" : $" {message[mark..]}";
        screen.Line(SafeText.Markup(sentence + missing, mark < 0 ? "green" : "yellow"));
    }
}
