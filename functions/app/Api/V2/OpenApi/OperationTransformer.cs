using Microsoft.AspNetCore.OpenApi;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.OpenApi;

namespace Ham4Db.Functions.Api;

/// <summary>Adds an operation's role, descriptions, headers and errors, and the parameters that its handler does not bind.</summary>
internal sealed class OperationTransformer : IOpenApiOperationTransformer
{
    private static readonly int[] OfReads = [400, 401, 403, 404, 422, 429, 500, 502, 503];
    private static readonly int[] OfChanges = [400, 401, 403, 404, 409, 413, 422, 429, 500, 502, 503];

    /// <summary>What the paths are grouped by: their first segment.</summary>
    public static IReadOnlyList<(string Name, string Text)> Tags { get; } =
    [
        ("clusters", "Clusters, their recovery plans and their operations."),
        ("instances", "Instances, and their downtimes, maintenance and promotion rules."),
        ("operations", "Requested operations and their results."),
        ("recoveries", "Recoveries with their timelines."),
        ("analysis", "What is wrong."),
        ("history", "What happened: findings, changes, live events."),
        ("settings", "Settings and configuration."),
        ("service", "The service itself."),
    ];

    public Task TransformAsync(
        OpenApiOperation operation,
        OpenApiOperationTransformerContext context,
        CancellationToken cancellationToken
    )
    {
        var metadata = context.Description.ActionDescriptor.EndpointMetadata;
        var doc = metadata.OfType<EndpointDoc>().Last();
        var need = metadata.OfType<AccessNeed>().Last();
        var path = "/" + context.Description.RelativePath;
        operation.Tags = new HashSet<OpenApiTagReference> { new(TagOf(path), context.Document) };
        operation.AddExtension("x-ham4db-role", new JsonNodeExtension(need.Role.ToString().ToLowerInvariant()));
        operation.Parameters = [.. Parameters(path, operation.Parameters ?? [], doc, need)];
        DescribeSuccess(operation.Responses!, doc, need);
        AddProblems(operation.Responses!, doc, need, context.Document);
        return Task.CompletedTask;
    }

    private static string TagOf(string path) =>
        path.Split('/')[3] switch
        {
            "clusters" or "pools" => "clusters",
            "instances" or "downtimes" or "maintenance" or "candidates" or "tags" or "agents" => "instances",
            "operations" => "operations",
            "recoveries" => "recoveries",
            "analysis" => "analysis",
            "detections" or "audit" or "events" => "history",
            "settings" or "configuration" => "settings",
            _ => "service",
        };

    private static IEnumerable<OpenApiParameter> Parameters(
        string path,
        IList<IOpenApiParameter> bound,
        EndpointDoc doc,
        AccessNeed need
    )
    {
        foreach (var name in RoutePatternFactory.Parse(path).Parameters.Select(parameter => parameter.Name))
        {
            yield return Parameter(
                name,
                ParameterLocation.Path,
                ParameterTexts.Of(name),
                Text(ParameterTexts.Example(name))
            );
        }
        List<string> query = [.. bound.Where(p => p.In == ParameterLocation.Query).Select(p => p.Name!), .. doc.Query];
        if (doc.IsPaged)
        {
            query.AddRange(["page", "size"]);
        }
        if (doc.Starts)
        {
            query.Add("wait");
        }
        if (doc.Plan is not null)
        {
            query.Add("dryRun");
        }
        foreach (var name in query.Distinct())
        {
            yield return Parameter(name, ParameterLocation.Query, ParameterTexts.Of(name), SchemaOf(name));
        }
        if (need.Changes)
        {
            yield return Parameter(
                IdempotencyKey.Header,
                ParameterLocation.Header,
                "Repeats of a call with the same key within 24 hours are executed once.",
                new OpenApiSchema
                {
                    Type = JsonSchemaType.String,
                    MinLength = 1,
                    MaxLength = IdempotencyKey.MaxLength,
                }
            );
        }
        if (doc.Starts)
        {
            yield return Parameter(
                "Prefer",
                ParameterLocation.Header,
                "wait=N waits N seconds for completion, respond-async not at all (RFC 7240).",
                Text("wait=30")
            );
        }
        if (doc.IsVersioned && need.Changes)
        {
            yield return Parameter(
                "If-Match",
                ParameterLocation.Header,
                "Change it only if it still has this version.",
                Text("\"0011223344556677\"")
            );
        }
        if (doc.IsVersioned && !need.Changes)
        {
            yield return Parameter(
                "If-None-Match",
                ParameterLocation.Header,
                "Answer 304 if it still has this version.",
                Text("\"0011223344556677\"")
            );
        }
    }

    private static OpenApiSchema SchemaOf(string name) =>
        name switch
        {
            "page" => new OpenApiSchema
            {
                Type = JsonSchemaType.Integer,
                Minimum = "0",
                Default = 0,
            },
            "size" => new OpenApiSchema
            {
                Type = JsonSchemaType.Integer,
                Minimum = "1",
                Maximum = "200",
                Default = 20,
            },
            "wait" => new OpenApiSchema
            {
                Type = JsonSchemaType.Integer,
                Minimum = "0",
                Maximum = $"{WaitChoice.Longest}",
            },
            "dryRun" or "all" or "attempts" or "unacknowledged" => new OpenApiSchema { Type = JsonSchemaType.Boolean },
            "at" or "until" => new OpenApiSchema { Type = JsonSchemaType.String, Format = "date-time" },
            _ => Text(ParameterTexts.Example(name)),
        };

    private static void DescribeSuccess(OpenApiResponses responses, EndpointDoc doc, AccessNeed need)
    {
        var success = (OpenApiResponse)responses[$"{doc.Status}"];
        Describe(success, doc.Status == 204 ? "It is done." : "The answer.", doc);
        responses.Remove($"{EndpointTypes.AlternativeStatus}", out var alternative);
        if (alternative is not null)
        {
            var content = (OpenApiMediaType)success.Content![EndpointTypes.Json];
            content.Schema = new OpenApiSchema
            {
                AnyOf = [content.Schema!, alternative.Content![EndpointTypes.Json].Schema!],
            };
        }
        if (doc.Starts)
        {
            Describe(
                (OpenApiResponse)responses["202"],
                "The request is accepted; the header Location says where it can be followed.",
                doc
            );
        }
        if (doc.IsVersioned && !need.Changes)
        {
            responses["304"] = new OpenApiResponse { Description = "The resource still has the given version." };
        }
    }

    private static void AddProblems(
        OpenApiResponses responses,
        EndpointDoc doc,
        AccessNeed need,
        OpenApiDocument? document
    )
    {
        List<int> statuses = [.. need.Changes ? OfChanges : OfReads];
        if (doc.IsVersioned && need.Changes)
        {
            statuses.Add(412);
        }
        foreach (var status in statuses)
        {
            responses[$"{status}"] = new OpenApiResponseReference(DocumentTransformer.ProblemName(status), document);
        }
    }

    private static void Describe(OpenApiResponse response, string description, EndpointDoc doc)
    {
        response.Description = description;
        response.Headers = new Dictionary<string, IOpenApiHeader>();
        if (doc.IsPaged)
        {
            response.Headers[Listing.Total] = Header(
                "Rows of all pages; with a plus sign where there are more than were counted.",
                "42"
            );
            response.Headers["Link"] = Header("Where the next page is (rel=\"next\").");
        }
        if (doc.IsVersioned)
        {
            response.Headers["ETag"] = Header("Its version.");
        }
        if (doc.Starts)
        {
            response.Headers["Location"] = Header("Where it can be followed.");
        }
    }

    private static OpenApiHeader Header(string description, string? example = null) =>
        new() { Description = description, Schema = Text(example) };

    private static OpenApiSchema Text(string? example) =>
        new() { Type = JsonSchemaType.String, Examples = example is null ? null : [example] };

    private static OpenApiParameter Parameter(
        string name,
        ParameterLocation place,
        string text,
        OpenApiSchema schema
    ) =>
        new()
        {
            Name = name,
            In = place,
            Description = text,
            Required = place == ParameterLocation.Path,
            Schema = schema,
        };
}
