using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Ham4Db.Functions.Fleet;

/// <summary>How rows of the store are written.</summary>
public static class FleetJson
{
    /// <summary>Enums as words, nothing that can be computed.</summary>
    public static JsonSerializerOptions Options { get; } =
        new(JsonSerializerDefaults.Web)
        {
            IgnoreReadOnlyProperties = true,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            Converters = { new JsonStringEnumConverter() },
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { KeepUnknownMembers } },
        };

    /// <summary>The text of a row.</summary>
    public static string Write<T>(T value) => JsonSerializer.Serialize(value, Options);

    /// <summary>The value of a row.</summary>
    public static T Read<T>(string json) =>
        JsonSerializer.Deserialize<T>(json, Options)
        ?? throw new JsonException($"A row of {typeof(T).Name} holds nothing.");

    private static void KeepUnknownMembers(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object || !type.Type.IsAssignableTo(typeof(StoredRecord)))
        {
            return;
        }

        var unknown = type.CreateJsonPropertyInfo(typeof(Dictionary<string, JsonElement>), "unknownMembers");
        unknown.Get = record => ((StoredRecord)record).GetUnknownMembers();
        unknown.Set = (record, members) =>
            ((StoredRecord)record).SetUnknownMembers((Dictionary<string, JsonElement>?)members);
        unknown.IsExtensionData = true;
        type.Properties.Add(unknown);
    }
}
