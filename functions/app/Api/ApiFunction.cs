using Microsoft.AspNetCore.Http;

namespace Ham4Db.Functions.Api;

/// <summary>The API: one HTTP function that hands every request to the endpoints.</summary>
public sealed class ApiFunction(ApiPipeline pipeline, LocalDurableClient? local = null)
{
    /// <summary>The name under which the host knows the function.</summary>
    public const string Name = "Api";

    /// <summary>Answers a request.</summary>
    [Function(Name)]
    public Task RunAsync(
        [HttpTrigger(
            AuthorizationLevel.Anonymous,
            "get",
            "post",
            "put",
            "delete",
            "patch",
            "head",
            "options",
            "trace",
            Route = "{*path}"
        )]
            HttpRequest request,
        [DurableClient] DurableTaskClient client
    ) => pipeline.InvokeAsync(request.HttpContext, local?.Client ?? client);
}
