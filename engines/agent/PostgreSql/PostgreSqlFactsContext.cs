using System.Text.Json.Serialization;

namespace Ham4Db.Agent.PostgreSql;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(SourceFacts))]
[JsonSerializable(typeof(PostgreSqlFacts))]
internal sealed partial class PostgreSqlFactsContext : JsonSerializerContext;
