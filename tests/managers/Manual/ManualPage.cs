using System.Text.RegularExpressions;

namespace Ham4Db.Managers.Tests.Manual;

/// <summary>The code blocks of a page of the manual, fenced or indented.</summary>
internal sealed partial class ManualPage
{
    private readonly List<string> _blocks;
    private readonly HashSet<string> _read = [];

    public ManualPage(string name)
    {
        using var reader = new StreamReader(typeof(ManualPage).Assembly.GetManifestResourceStream(name)!);
        _blocks = [.. Blocks.Matches(reader.ReadToEnd()).Select(match => match.Groups["code"].Value.Trim())];
    }

    public IEnumerable<string> Unread => _blocks.Where(block => !_read.Contains(block));

    [GeneratedRegex(@"^```.*\n(?<code>[\s\S]*?)^```|(?<code>(?:^    .*\n)+)", RegexOptions.Multiline, 10_000)]
    private static partial Regex Blocks { get; }

    /// <summary>The only block that contains the text.</summary>
    public string Block(string text)
    {
        var block = Assert.Single(_blocks, block => block.Contains(text, StringComparison.Ordinal));
        _read.Add(block);
        return block;
    }

    public string After(string text) => Block(_blocks[_blocks.IndexOf(Block(text)) + 1]);
}
