using System.Text.Json;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>Words out of the API's answers.</summary>
internal static class ManagerJson
{
    /// <summary>An address as host:port; empty for null.</summary>
    public static string Address(JsonElement key) =>
        key.ValueKind == JsonValueKind.Object
            ? $"{key.GetProperty("host").GetString()}:{key.GetProperty("port").GetInt32()}"
            : "";

    public static string Text(this JsonElement json, string property) =>
        json.ValueKind == JsonValueKind.Object
        && json.TryGetProperty(property, out var value)
        && value.ValueKind != JsonValueKind.Null
            ? value.ToString()
            : "";

    /// <summary>Items of a list; none where it is missing.</summary>
    public static IEnumerable<JsonElement> Items(this JsonElement json, string property) =>
        json.ValueKind == JsonValueKind.Object
        && json.TryGetProperty(property, out var value)
        && value.ValueKind == JsonValueKind.Array
            ? value.EnumerateArray()
            : [];
}
