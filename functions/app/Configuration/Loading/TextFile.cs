using System.Text;
using System.Text.Unicode;

namespace Ham4Db.Functions.Configuration;

/// <summary>Reads files of which every letter counts.</summary>
internal static class TextFile
{
    /// <summary>The text of a file in UTF-8, or in what its byte-order mark names.</summary>
    /// <exception cref="IOException">It cannot be read, or is in another encoding; the message names the line.</exception>
    public static string Read(string path)
    {
        var bytes = File.ReadAllBytes(path);
        using var reader = new StreamReader(
            new MemoryStream(bytes),
            Encoding.UTF8,
            detectEncodingFromByteOrderMarks: true
        );
        var text = reader.ReadToEnd();
        // UTF-16 without its mark has zeros.
        var unknown = text.IndexOf(
            reader.CurrentEncoding is UTF8Encoding && !Utf8.IsValid(bytes) ? '\uFFFD' : '\0',
            StringComparison.Ordinal
        );
        return unknown < 0
            ? text
            : throw new IOException(
                $"line {text.AsSpan(0, unknown).Count('\n') + 1} is not encoded as UTF-8. Save the file as UTF-8."
            );
    }
}
