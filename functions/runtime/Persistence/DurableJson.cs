using System.Text.Json;

namespace Ham4Db.Runtime.Persistence;

/// <summary>The JSON of inputs, outputs, states and history: fields included and names as they are, as Durable Task writes it.</summary>
internal static class DurableJson
{
    public static readonly JsonSerializerOptions Options = new() { IncludeFields = true };

    public static string? Serialize(object? value) =>
        value is null ? null : JsonSerializer.Serialize(value, value.GetType(), Options);

    public static object? Deserialize(string? json, Type type) =>
        json is null ? null : JsonSerializer.Deserialize(json, type, Options);
}
