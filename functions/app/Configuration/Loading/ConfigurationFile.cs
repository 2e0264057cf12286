using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Ham4Db.Functions.Configuration;

/// <summary>Reads the keys of a JSON file with their lines. Comments and trailing commas are allowed.</summary>
internal static class ConfigurationFile
{
    private static readonly JsonReaderOptions Lenient = new()
    {
        CommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
    };

    /// <summary>The keys up to the end of the file or its first error, which is reported.</summary>
    public static IReadOnlyList<ConfigurationEntry> Read(string path, ConfigurationReport report)
    {
        try
        {
            return Parse(path, File.ReadAllBytes(path), report);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            report.Fail(path, "", $"The configuration file cannot be read: {exception.Message}");
            return [];
        }
    }

    private static List<ConfigurationEntry> Parse(string path, byte[] bytes, ConfigurationReport report)
    {
        var entries = new List<ConfigurationEntry>();
        ReadOnlySpan<byte> text = ToUtf8(bytes);
        try
        {
            var reader = new Utf8JsonReader(text, Lenient);
            if (reader.Read() && reader.TokenType != JsonTokenType.StartObject)
            {
                report.Fail(
                    $"{path}:{Line(text, reader.TokenStartIndex)}",
                    "",
                    "The file must hold one JSON object: { \"Key\": value, … }."
                );
                return entries;
            }

            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var place = $"{path}:{Line(text, reader.TokenStartIndex)}";
                var key = Utf8.IsValid(reader.ValueSpan)
                    ? reader.GetString()!
                    : Encoding.UTF8.GetString(reader.ValueSpan);
                reader.Read();
                var value = JsonElement.ParseValue(ref reader);
                if (IsText(value))
                {
                    entries.Add(new(key, value, place));
                }
                else if (OptionKey.Find(key) is null)
                {
                    entries.Add(new(key, JsonSerializer.SerializeToElement(""), place));
                }
                else
                {
                    report.Fail(
                        place,
                        key,
                        $"{key} is not encoded as UTF-8, so some characters cannot be read. Save the file as UTF-8."
                    );
                }
            }

            CheckEnd(ref reader, $"{path}:{Line(text, reader.BytesConsumed)}", report);
        }
        catch (JsonException exception)
        {
            report.Fail(
                $"{path}:{exception.LineNumber + 1}:{exception.BytePositionInLine + 1}",
                "",
                $"The file is not valid JSON: {FirstSentence(exception.Message)}"
            );
        }

        return entries;
    }

    // orchestrator stops reading at the end of the object.
    private static void CheckEnd(ref Utf8JsonReader reader, string place, ConfigurationReport report)
    {
        try
        {
            reader.Read();
        }
        catch (JsonException)
        {
            report.Warn(place, "", "The object ends here. What follows in the file is ignored.");
        }
    }

    private static bool IsText(JsonElement value)
    {
        try
        {
            return Texts(value).All(text => text is not null);
        }
        catch (InvalidOperationException)
        {
            // This is how the reader says that bytes are no UTF-8.
            return false;
        }
    }

    private static IEnumerable<string?> Texts(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.String => [value.GetString()],
            JsonValueKind.Array => value.EnumerateArray().SelectMany(Texts),
            JsonValueKind.Object => value.EnumerateObject().SelectMany(pair => Texts(pair.Value).Append(pair.Name)),
            _ => [],
        };

    /// <summary>Without the mark at its beginning, and converted where that says that it is UTF-16, as some editors save it.</summary>
    private static ReadOnlySpan<byte> ToUtf8(byte[] bytes) =>
        bytes switch
        {
            [0xEF, 0xBB, 0xBF, ..] => bytes.AsSpan(3),
            [0xFF, 0xFE, ..] => Encoding.UTF8.GetBytes(Encoding.Unicode.GetString(bytes, 2, bytes.Length - 2)),
            [0xFE, 0xFF, ..] => Encoding.UTF8.GetBytes(Encoding.BigEndianUnicode.GetString(bytes, 2, bytes.Length - 2)),
            _ => bytes,
        };

    private static int Line(ReadOnlySpan<byte> text, long position) => 1 + text[..(int)position].Count((byte)'\n');

    /// <summary>Without the position at its end, which counts from zero and would contradict ours.</summary>
    private static string FirstSentence(string message)
    {
        var position = message.IndexOf(" LineNumber:", StringComparison.Ordinal);
        return position < 0 ? message : message[..position];
    }
}
