using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Commands;

/// <summary>Expands the abbreviated IDs of recoveries, operations and rebuilds.</summary>
internal static class IdPrefix
{
    private const int PageSize = 200;

    /// <summary>The ID of the recovery that the text names; null if it names a cluster, which takes precedence over a prefix.</summary>
    public static async Task<string?> FindRecoveryAsync(ApiClient api, string text, CancellationToken cancellationToken)
    {
        if (!IsPrefix(text))
        {
            return Guid.TryParseExact(text, "N", out _) ? text : null;
        }

        try
        {
            await api.GetAsync(ApiClient.Path("v2", "clusters", text), cancellationToken);
            return null;
        }
        catch (CliException exception) when (exception.ExitCode is ExitCodes.NotFound or ExitCodes.Refused)
        {
            // A caller who is limited to some clusters can be refused for an unknown name.
            return await ExpandAsync(
                api,
                ApiClient.Path("v2", "recoveries") + "?attempts=true",
                text,
                cancellationToken
            );
        }
    }

    /// <summary>The only ID in the list at <paramref name="path"/> that starts with the text. Text that is not a prefix is returned unchanged.</summary>
    public static async Task<string> ExpandAsync(
        ApiClient api,
        string path,
        string text,
        CancellationToken cancellationToken
    )
    {
        if (!IsPrefix(text))
        {
            return text;
        }

        var ids = await ReadIdsAsync(api, path, cancellationToken);
        var matches = ids.Where(id => id.StartsWith(text, StringComparison.OrdinalIgnoreCase)).ToList();
        return matches switch
        {
            [var only] => only,
            [] => throw new CliException(ExitCodes.NotFound, $"No ID starts with '{text}'."),
            _ => throw new CliException(ExitCodes.Usage, $"'{text}' is ambiguous: {string.Join(", ", matches)}."),
        };
    }

    private static bool IsPrefix(string text) => text.Length is >= 4 and < 32 && text.All(char.IsAsciiHexDigit);

    private static async Task<HashSet<string>> ReadIdsAsync(
        ApiClient api,
        string path,
        CancellationToken cancellationToken
    )
    {
        var ids = new HashSet<string>(StringComparer.Ordinal);
        for (var page = 0; ; page++)
        {
            var rows = await api.ReadAsync<List<Row>>(
                $"{path}{(path.Contains('?') ? '&' : '?')}page={page}&size={PageSize}",
                cancellationToken
            );
            var before = ids.Count;
            ids.UnionWith(rows.Select(row => row.Uid));

            // A list without paging returns the same rows again.
            if (rows.Count < PageSize || ids.Count == before)
            {
                return ids;
            }
        }
    }

    internal sealed record Row(string Uid);
}
