using Ham4Db.Functions.Fleet;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Ham4Db.Functions.Api;

/// <summary>Adds what all operations share: the title, tags, authentication and error responses.</summary>
internal sealed class DocumentTransformer : IOpenApiDocumentTransformer
{
    /// <summary>The name of the shared response for an error status.</summary>
    public static string ProblemName(int status) => $"Problem{status}";

    public Task TransformAsync(
        OpenApiDocument document,
        OpenApiDocumentTransformerContext context,
        CancellationToken cancellationToken
    )
    {
        document.Info = new()
        {
            Title = "Ham4Db",
            Version = Instruments.Version.Split('+')[0],
            Summary = "High availability and replication of database fleets.",
            Description =
                "Resources, problem details (RFC 9457), versions (ETag), idempotent requests (Idempotency-Key), live changes (server-sent events). Times are UTC.",
            License = new() { Name = "Apache-2.0", Identifier = "Apache-2.0" },
        };
        document.Servers = [new() { Url = "/", Description = "The service that serves this document." }];
        document.Tags = OperationTransformer
            .Tags.Select(tag => new OpenApiTag { Name = tag.Name, Description = tag.Text })
            .ToHashSet();
        document.AddComponent(
            "bearer",
            Scheme("bearer", "A token of the configuration, or one of the OpenID provider.")
        );
        document.AddComponent("basic", Scheme("basic", "A user of the configuration."));
        document.Security = [new() { [new("bearer", document)] = [] }, new() { [new("basic", document)] = [] }, []];
        foreach (var kinds in ProblemKinds.All.GroupBy(kind => kind.Status))
        {
            document.AddComponent(ProblemName(kinds.Key), Problem(kinds, document));
        }
        return Task.CompletedTask;
    }

    private static OpenApiSecurityScheme Scheme(string name, string description) =>
        new()
        {
            Type = SecuritySchemeType.Http,
            Scheme = name,
            Description = description,
        };

    private static OpenApiResponse Problem(IEnumerable<ProblemKind> kinds, OpenApiDocument document) =>
        new()
        {
            Description = string.Join(" ", kinds.Select(kind => $"{kind.Type}: {kind.Meaning}")),
            Content = new Dictionary<string, IOpenApiMediaType>
            {
                [V2Problem.ContentType] = new OpenApiMediaType
                {
                    Schema = new OpenApiSchemaReference(nameof(V2Problem), document),
                },
            },
        };
}
