using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Ham4Db.Core.Model;
using Ham4Db.Core.Operations;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Tests.Compatibility;

/// <summary>Renaming a class or a property must not rename what is stored or public.</summary>
public sealed class SpellingTests
{
    private static readonly (string Table, Type Row)[] Tables =
    [
        (FleetTables.Directory, typeof(DirectoryEntry)),
        (FleetTables.Members, typeof(ClusterMember)),
        (FleetTables.Clusters, typeof(ClusterRecord)),
        (FleetTables.Heartbeats, typeof(Heartbeat)),
        (FleetTables.PseudoGtids, typeof(PseudoGtidMark)),
        (FleetTables.Decisions, typeof(ClusterState)),
        (FleetTables.Recoveries, typeof(RecoveryRecord)),
        (FleetTables.Operations, typeof(OperationRecord)),
        (FleetTables.Accepted, typeof(AcceptedOperation)),
        (FleetTables.Calls, typeof(IdempotentCall)),
        (FleetTables.Equivalences, typeof(PositionEquivalence)),
        (FleetTables.RecoverySteps, typeof(RecoveryStepRecord)),
        (FleetTables.Audit, typeof(AuditRecord)),
        (FleetTables.Switches, typeof(GlobalSwitch)),
        (FleetTables.Maintenance, typeof(MaintenanceRecord)),
        (FleetTables.Tags, typeof(InstanceTag)),
        (FleetTables.Pools, typeof(InstancePool)),
        (FleetTables.TopologyHistory, typeof(TopologyChange)),
        (FleetTables.TopologyHeads, typeof(TopologyHistoryHead)),
        (FleetTables.AnalysisChanges, typeof(AnalysisChange)),
        (FleetTables.Detections, typeof(DetectionRecord)),
        (FleetTables.PrimaryKeys, typeof(PrimaryEndpoint)),
        (FleetTables.PublishedKeys, typeof(PublishedKey)),
        (FleetTables.Webhooks, typeof(WebhookDelivery)),
        (FleetTables.Agents, typeof(AgentRecord)),
        (FleetTables.AgentHolds, typeof(AgentHold)),
        (FleetTables.Shards, typeof(ShardLease)),
        (FleetTables.HostNames, typeof(ResolvedName)),
        (FleetTables.Forgotten, typeof(ForgottenInstance)),
    ];

    [Fact]
    public void Tables_and_their_rows_keep_their_spelling()
    {
        var options = new JsonSerializerOptions(FleetJson.Options)
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        };
        FirstRelease.AssertKept("rows", Tables.SelectMany(table => Stored(table.Table, table.Row, options)));
    }

    [Fact]
    public void Configuration_keys_keep_their_spelling() =>
        FirstRelease.AssertKept("keys", OptionKey.Names.Select(name => ("key", name)));

    [Fact]
    public async Task Routes_parameters_schemas_and_metrics_keep_their_spelling()
    {
        await using var host = await ApiHost.StartAsync();
        // Not listed: HEAD of the four paths that elect a leader. They change something now, which HEAD must not.
        FirstRelease.AssertKept(
            "routes",
            from endpoint in host.Pipeline.Endpoints
            from method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["ANY"]
            select (endpoint.RoutePattern.RawText!, method)
        );
        FirstRelease.AssertKept("openapi", Described((await host.GetAsync("/api/v2/openapi.json")).Raw));
        FirstRelease.AssertKept(
            "metrics",
            from line in (await host.Http.GetStringAsync("/metrics", ApiHost.Cancellation)).Split('\n')
            where line.StartsWith("# TYPE ham4db_", StringComparison.Ordinal)
            select (line.Split(' ')[2], line.Split(' ')[3])
        );
    }

    // By the path within the row, since the names of types are not stored.
    private static IEnumerable<(string, string)> Stored(string path, Type type, JsonSerializerOptions options)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsEnum)
        {
            return Enum.GetValues(type)
                .Cast<object>()
                .Select(value => (path, JsonSerializer.Serialize(value, options).Trim('"')));
        }
        // Nearly every row has keys; once is enough.
        if (type == typeof(InstanceKey) && path != "directory.key")
        {
            return [];
        }
        var info = options.GetTypeInfo(type);
        return info.ElementType is { } element
            ? Stored(path, element, options)
            : info
                .Properties.Where(property => property.Set is not null || property.AssociatedParameter is not null)
                .SelectMany(property =>
                    Stored($"{path}.{property.Name}", property.PropertyType, options).Prepend((path, property.Name))
                );
    }

    private static IEnumerable<(string, string)> Described(JsonElement document)
    {
        foreach (
            var operation in document
                .GetProperty("paths")
                .EnumerateObject()
                .SelectMany(path => path.Value.EnumerateObject(), (_, method) => method.Value)
        )
        {
            var id = operation.GetProperty("operationId").GetString()!;
            yield return ("operation", id);
            foreach (var parameter in Items(operation, "parameters"))
            {
                yield return ($"operation {id}", parameter.GetProperty("name").GetString()!);
            }
        }

        foreach (var schema in document.GetProperty("components").GetProperty("schemas").EnumerateObject())
        {
            foreach (var word in Items(schema.Value, "enum").Where(word => word.ValueKind == JsonValueKind.String))
            {
                yield return ($"schema {schema.Name}", word.GetString()!);
            }
            if (!schema.Value.TryGetProperty("properties", out var properties))
            {
                continue;
            }
            foreach (var property in properties.EnumerateObject())
            {
                yield return ($"schema {schema.Name}", property.Name);
            }
        }
    }

    private static JsonElement[] Items(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var array) ? [.. array.EnumerateArray()] : [];
}
