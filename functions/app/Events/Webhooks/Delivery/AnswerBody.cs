using System.Text;

namespace Ham4Db.Functions.Events;

/// <summary>Reads a bounded part of an answer. A body that is long, broken or mislabeled does not void the status.</summary>
internal static class AnswerBody
{
    private const int MaxLength = 1024 * 1024;

    public static async Task<(string Text, bool IsPartial)> ReadAsync(HttpContent content, CancellationToken limit)
    {
        var text = new StringBuilder();
        var buffer = new char[1024];
        try
        {
            using var reader = new StreamReader(await content.ReadAsStreamAsync(limit), EncodingOf(content));
            while (text.Length <= MaxLength)
            {
                var read = await reader.ReadAsync(buffer, limit);
                if (read == 0)
                {
                    return (text.ToString(), false);
                }

                text.Append(buffer, 0, read);
            }
        }
        catch (Exception exception)
            when (exception is IOException or HttpRequestException or OperationCanceledException)
        {
            // The caller decides whether the part that arrived is enough.
        }

        return (text.ToString(), true);
    }

    private static Encoding EncodingOf(HttpContent content)
    {
        try
        {
            return Encoding.GetEncoding(content.Headers.ContentType?.CharSet?.Trim('"') ?? "utf-8");
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            return Encoding.UTF8;
        }
    }
}
