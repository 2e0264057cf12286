using System.Text;

namespace Ham4Db.Functions.Events;

/// <summary>Keeps the end of a command's output, however much the command prints.</summary>
internal sealed class OutputTail
{
    private const int Shown = 1000;

    // More is kept than shown, so that a secret that the cut would split is still recognized.
    private const int Kept = 16 * Shown;

    private readonly StringBuilder _text = new();
    private readonly Lock _lock = new();

    /// <summary>Reads a stream to its end and closes it.</summary>
    public async Task DrainAsync(StreamReader stream)
    {
        using var reader = stream;
        var buffer = new char[Kept];
        int count;
        do
        {
            count = await reader.ReadAsync(buffer, CancellationToken.None);
            lock (_lock)
            {
                _text.Append(buffer, 0, count);
                _text.Remove(0, Math.Max(0, _text.Length - Kept));
            }
        } while (count > 0);
    }

    /// <summary>The output as one printable line without the secrets.</summary>
    public string Show(IEnumerable<string> secrets)
    {
        string text;
        lock (_lock)
        {
            text = _text.ToString();
        }

        foreach (var secret in secrets.Where(secret => secret.Length > 0).OrderByDescending(secret => secret.Length))
        {
            text = text.Replace(secret, "(hidden)", StringComparison.Ordinal);
        }

        var runes = VisibleText.Of(text.Trim().ReplaceLineEndings(" | ").Replace('\t', ' ')).EnumerateRunes().ToList();
        return (runes.Count > Shown ? "…" : "") + string.Concat(runes.TakeLast(Shown));
    }
}
