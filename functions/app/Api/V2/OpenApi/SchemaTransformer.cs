using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Ham4Db.Functions.Api;

/// <summary>Names and describes the library's schemas, and keeps the forms from which existing clients were generated.</summary>
internal sealed class SchemaTransformer(XmlDocs docs) : IOpenApiSchemaTransformer, IOpenApiDocumentTransformer
{
    private readonly Dictionary<string, Type> _types = [];

    /// <summary>Returns the component name of a Ham4Db type, or null for a type that is written inline.</summary>
    public string? NameOf(JsonTypeInfo info)
    {
        var type = Nullable.GetUnderlyingType(info.Type) ?? info.Type;
        if (
            type.IsGenericType
            || type.IsArray
            || type.Namespace?.StartsWith("Ham4Db", StringComparison.Ordinal) != true
        )
        {
            return null;
        }
        var name = type.GetCustomAttribute<SchemaNameAttribute>()?.Name ?? type.Name;
        if (!_types.TryAdd(name, type) && _types[name] != type)
        {
            throw new InvalidOperationException(
                $"{type} and {_types[name]} are both called {name}. The API must use only one."
            );
        }
        return name;
    }

    public Task TransformAsync(
        OpenApiSchema schema,
        OpenApiSchemaTransformerContext context,
        CancellationToken cancellationToken
    )
    {
        schema.Default = null;
        if ((schema.Type & ~JsonSchemaType.Null) is JsonSchemaType.Integer or JsonSchemaType.Number)
        {
            // A format would change the numeric types of generated clients.
            schema.Format = null;
        }
        if (schema.Enum is { Count: > 0 })
        {
            // All uses share an enum's schema, so only the referring property may allow null.
            schema.Type = JsonSchemaType.String;
            schema.Enum =
            [
                .. schema.Enum.Where(word =>
                    !word.IsJsonNullSentinel() && word?.GetValueKind() == JsonValueKind.String
                ),
            ];
        }
        return Task.CompletedTask;
    }

    // References exist only in the finished document. Earlier, a property's description would replace that of its type.
    public Task TransformAsync(
        OpenApiDocument document,
        OpenApiDocumentTransformerContext context,
        CancellationToken cancellationToken
    )
    {
        var schemas = document.Components!.Schemas!;
        foreach (var (name, schema) in schemas)
        {
            Describe(schema, _types[name]);
        }
        schemas[nameof(InstanceKey)] = KeySchema();
        return Task.CompletedTask;
    }

    private void Describe(IOpenApiSchema schema, Type type)
    {
        schema.Description = NullIfEmpty(docs.Of(type));
        foreach (var info in V2Json.Options.GetTypeInfo(type).Properties)
        {
            if (schema.Properties is null || !schema.Properties.TryGetValue(info.Name, out var property))
            {
                continue;
            }
            if (info.AttributeProvider is MemberInfo { DeclaringType: { } declaring } member)
            {
                property.Description = NullIfEmpty(docs.Of(declaring, member.Name));
            }
            if (property is OpenApiSchema { OneOf.Count: > 0 } nullable)
            {
                nullable.AnyOf = [.. nullable.OneOf.OrderBy(choice => choice.Type == JsonSchemaType.Null)];
                nullable.OneOf = null;
            }
        }
    }

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;

    // The library cannot see through the type's JSON converter.
    private static OpenApiSchema KeySchema() =>
        new()
        {
            Type = JsonSchemaType.Object,
            Description = "Address of an instance.",
            Required = new HashSet<string> { "engine", "host", "port" },
            Properties = new Dictionary<string, IOpenApiSchema>
            {
                ["engine"] = new OpenApiSchema
                {
                    Type = JsonSchemaType.String,
                    Enum = [.. Enum.GetValues<DatabaseEngine>().Select(engine => (JsonNode)EngineSegment.Word(engine))],
                },
                ["host"] = new OpenApiSchema { Type = JsonSchemaType.String },
                ["port"] = new OpenApiSchema
                {
                    Type = JsonSchemaType.Integer,
                    Minimum = "1",
                    Maximum = "65535",
                },
            },
        };
}
