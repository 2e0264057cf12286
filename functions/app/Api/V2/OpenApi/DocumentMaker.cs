using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.OpenApi;

namespace Ham4Db.Functions.Api;

/// <summary>Generates the OpenAPI document with Microsoft.AspNetCore.OpenApi.</summary>
internal static class DocumentMaker
{
    /// <summary>The path prefix of the documented endpoints.</summary>
    public const string Root = "/api/v2";

    private const string Name = "v2";

    /// <summary>Generates the document.</summary>
    public static async Task<JsonObject> MakeAsync(IEnumerable<RouteEndpoint> endpoints)
    {
        var documented = endpoints
            .Where(IsDocumented)
            .OrderBy(PathOf, StringComparer.Ordinal)
            .Select(EndpointTypes.Declare);
        await using var services = BuildServices(new DefaultEndpointDataSource(documented));
        var provider = services.GetRequiredKeyedService<IOpenApiDocumentProvider>(Name);
        var document = await provider.GetOpenApiDocumentAsync(CancellationToken.None);
        var text = await document.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1, CancellationToken.None);
        var json = JsonNode.Parse(text)!.AsObject();
        // The library writes its latest patch version; the published one stays the same across upgrades.
        json["openapi"] = "3.1.0";
        return json;
    }

    // A separate container gives every host the same document, and keeps these JSON options away from requests.
    private static ServiceProvider BuildServices(EndpointDataSource endpoints)
    {
        var services = new ServiceCollection();
        services.AddLogging();
        services.AddRouting();
        services.AddSingleton(endpoints);
        services.AddSingleton<IHostEnvironment>(new HostingEnvironment { ApplicationName = "Ham4Db" });
        services.ConfigureHttpJsonOptions(json =>
        {
            // The API also reads quoted numbers, but clients should not rely on that.
            json.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
            foreach (var converter in V2Json.Options.Converters)
            {
                json.SerializerOptions.Converters.Add(converter);
            }
        });
        services.AddOpenApi(Name, options =>
        {
            var schemas = new SchemaTransformer(new XmlDocs());
            options.CreateSchemaReferenceId = schemas.NameOf;
            options.AddSchemaTransformer(schemas);
            options.AddOperationTransformer(new OperationTransformer());
            options.AddDocumentTransformer(schemas);
            options.AddDocumentTransformer(new DocumentTransformer());
        });
        return services.BuildServiceProvider();
    }

    private static string PathOf(RouteEndpoint endpoint) => "/" + endpoint.RoutePattern.RawText!.Trim('/');

    private static bool IsDocumented(RouteEndpoint endpoint) =>
        PathOf(endpoint).StartsWith(Root + "/", StringComparison.Ordinal) && AccessTable.Of(endpoint) is not null;
}
