using Microsoft.AspNetCore.Http;

namespace Ham4Db.Functions.Api;

/// <summary>Whether a request only wants to see what it would do.</summary>
internal static class DryRun
{
    /// <summary>Its name in a query.</summary>
    public const string Query = "dryRun";

    /// <summary>Whether it does.</summary>
    /// <exception cref="OperationException">It says neither true nor false: then it must not be done.</exception>
    public static bool IsAsked(HttpRequest request) => QueryFlag.IsSet(request, Query);
}
