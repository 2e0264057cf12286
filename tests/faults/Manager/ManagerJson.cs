using System.Text.Json;

namespace Ham4Db.Faults.Tests.Manager;

/// <summary>Reads the API's answers. A missing property reads as empty.</summary>
internal static class ManagerJson
{
    public static JsonElement Child(this JsonElement json, string property) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(property, out var value) ? value : default;

    public static string Text(this JsonElement json, string property) => json.Child(property).ToString();

    /// <summary>The host of an instance key, which identifies a server in the lab.</summary>
    public static string Host(this JsonElement json, string property) => json.Child(property).Text("host");

    public static IEnumerable<JsonElement> Items(this JsonElement json, string property) =>
        json.Child(property) is { ValueKind: JsonValueKind.Array } list ? list.EnumerateArray() : [];
}
