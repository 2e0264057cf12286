using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using KestrelServerOptions = Microsoft.AspNetCore.Server.Kestrel.Core.KestrelServerOptions;

namespace Ham4Db.Functions.Api;

/// <summary>What holds for every request and answer: how large its parts may be, and what browsers may do with an answer. docs/api.md states the sizes.</summary>
internal static class RequestGuard
{
    /// <summary>Bytes that a body may have.</summary>
    public const int MaxBody = 1 << 20;

    /// <summary>Characters that a path may have with its query.</summary>
    public const int MaxPath = 8 << 10;

    /// <summary>The same where the query holds a list of instances: clients of the older interfaces cannot send it as a body.</summary>
    public const int MaxListPath = 128 << 10;

    /// <summary>Bytes that the headers of a request may have together.</summary>
    public const int MaxHeaders = 32 << 10;

    // Answers are data. A page of ours that needs more sets a policy of its own.
    private const string Policy = "default-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'";

    /// <summary>Sets how much of a request the server reads at all. What is longer it refuses itself, and closes the connection.</summary>
    public static void Configure(KestrelServerOptions server)
    {
        const int Method = 64;
        server.Limits.MaxRequestLineSize = MaxListPath + Method;
        server.Limits.MaxRequestHeadersTotalSize = MaxHeaders;
        server.Limits.MaxRequestBodySize = MaxBody;
    }

    /// <summary>Refuses a path that is longer than anything that is meant; it is called once the endpoint is known.</summary>
    public static Task CheckPathAsync(HttpContext context, RequestDelegate next)
    {
        var longest = context.GetEndpoint()?.Metadata.GetMetadata<LegacyRoute>() is { TakesList: true }
            ? MaxListPath
            : MaxPath;
        var request = context.Request;
        return request.Path.Value!.Length + request.QueryString.Value!.Length <= longest
            ? next(context)
            : throw new BadHttpRequestException(
                $"The path and its query are longer than {longest} characters.",
                StatusCodes.Status414UriTooLong
            );
    }

    public static async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var headers = context.Response.Headers;
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "DENY";
        headers.ContentSecurityPolicy = Policy;
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = MaxBody;
        }
        // A host may let more through than it is told to; what is sent in pieces ends when it is read.
        if (context.Request.ContentLength > MaxBody)
        {
            throw new BadHttpRequestException(
                $"The body is larger than {MaxBody} bytes.",
                StatusCodes.Status413PayloadTooLarge
            );
        }
        await next(context);
    }
}
