using System.Text.Json;

namespace Ham4Db.Simulator.Managers;

/// <summary>Reads the API's responses as a client does, without the product's types.</summary>
internal static class JsonPaths
{
    /// <returns>Empty if a member of the path is missing.</returns>
    public static string Text(this JsonElement element, params string[] path)
    {
        foreach (var name in path)
        {
            if (element.ValueKind != JsonValueKind.Object || !element.TryGetProperty(name, out element))
            {
                return "";
            }
        }

        return element.ToString();
    }
}
