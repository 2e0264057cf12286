using System.Security.Claims;
using System.Text.Json;
using Microsoft.IdentityModel.JsonWebTokens;

namespace Ham4Db.Functions.Api;

/// <summary>Reads a claim by its name, or by a path with dots such as Keycloak's <c>realm_access.roles</c>.</summary>
internal static class NestedClaims
{
    /// <summary>The values of a claim. A name can contain dots itself, so an exact match comes first.</summary>
    public static IEnumerable<string> Find(ClaimsIdentity claims, string path)
    {
        var exact = claims.FindAll(path).Select(claim => claim.Value).ToList();
        return exact.Count > 0
            ? exact
            : claims
                .Claims.Where(claim => claim.ValueType == JsonClaimValueTypes.Json)
                .SelectMany(claim => Descend(claim.Type, JsonElement.Parse(claim.Value), path));
    }

    private static IEnumerable<string> Descend(string name, JsonElement value, string path)
    {
        if (path == name)
        {
            IEnumerable<JsonElement> items = value.ValueKind == JsonValueKind.Array ? value.EnumerateArray() : [value];
            return items.Where(item => item.ValueKind == JsonValueKind.String).Select(item => item.GetString()!);
        }

        return value.ValueKind == JsonValueKind.Object && path.StartsWith($"{name}.", StringComparison.Ordinal)
            ? value.EnumerateObject().SelectMany(inner => Descend(inner.Name, inner.Value, path[(name.Length + 1)..]))
            : [];
    }
}
