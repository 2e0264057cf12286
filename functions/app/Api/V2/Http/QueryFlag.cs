using Microsoft.AspNetCore.Http;

namespace Ham4Db.Functions.Api;

/// <summary>A parameter of a query that is false unless it is given.</summary>
internal static class QueryFlag
{
    /// <exception cref="OperationException">It is neither true nor false.</exception>
    public static bool IsSet(HttpRequest request, string name) =>
        request.Query[name].ToString() is { Length: > 0 } text
        && (
            bool.TryParse(text, out var isSet)
                ? isSet
                : throw OperationException.Invalid($"'{text}' is not a valid {name}; use true or false.")
        );
}
