namespace Ham4Db.Functions.Events;

/// <summary>One item of a <c>…Processes</c> setting.</summary>
/// <param name="Setting">The name of the setting.</param>
/// <param name="Number">The item's position, from 1.</param>
/// <param name="Text">The command. It may contain a password, and is never shown.</param>
internal sealed record HookCommand(string Setting, int Number, string Text)
{
    /// <summary>Whether the command ends with an ampersand, so that nothing waits for it.</summary>
    public bool IsBackground => Text.EndsWith('&') && !Text.EndsWith("\\&", StringComparison.Ordinal);

    /// <summary>The timeout of a rolling restart; null for the timeout of all other hooks.</summary>
    public int? TimeoutSeconds { get; init; }

    public string Script => IsBackground ? Text.TrimEnd('&') : Text;

    public override string ToString() => $"{Setting} hook {Number}";
}
