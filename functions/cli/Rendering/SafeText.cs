using Ham4Db.Core.Model;
using Spectre.Console;

namespace Ham4Db.Cli.Rendering;

/// <summary>Text of servers and people on a terminal.</summary>
internal static class SafeText
{
    /// <inheritdoc cref="VisibleText.Of"/>
    public static string Clean(string? text, bool keepLines = false) => VisibleText.Of(text, keepLines);

    /// <summary>The text as markup that shows it as it is.</summary>
    public static string Markup(string? text) => Clean(text).EscapeMarkup();

    /// <summary>The text as markup in a style.</summary>
    public static string Markup(string? text, string style) =>
        string.IsNullOrEmpty(text) ? "" : $"[{style}]{Markup(text)}[/]";
}
