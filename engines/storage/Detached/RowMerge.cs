using System.Text.Json.Nodes;

namespace Ham4Db.Storage;

/// <summary>Merges a row that was changed in two places: what only one has changed is taken from him, name by name. Pure.</summary>
internal static class RowMerge
{
    /// <summary>The row that holds both changes; null for none.</summary>
    /// <param name="before">What both began with.</param>
    /// <param name="ours">What it is here.</param>
    /// <param name="theirs">What it is in the shared store.</param>
    /// <param name="order">Name of a number that tells whose change wins where both have changed the same.</param>
    public static string? Merge(string? before, string? ours, string? theirs, string order)
    {
        if (ours == theirs || ours == before)
        {
            return theirs;
        }
        if (theirs == before)
        {
            return ours;
        }
        // One has removed what the other has changed: a change says more.
        if (ours is null || theirs is null)
        {
            return ours ?? theirs;
        }
        if (Parse(ours) is not JsonObject mine || Parse(theirs) is not JsonObject other)
        {
            return theirs;
        }
        return Merge(
                Parse(before) as JsonObject ?? [],
                mine,
                other,
                Number(mine, order) > Number(other, order),
                isRow: true
            )
            .ToJsonString(StoreJson.Options);
    }

    // Only a row and what stands in it by name: below that a value is one decision, which is taken whole.
    private static JsonObject Merge(JsonObject before, JsonObject ours, JsonObject theirs, bool oursWin, bool isRow)
    {
        var merged = new JsonObject();
        foreach (var name in theirs.Select(p => p.Key).Union(ours.Select(p => p.Key)))
        {
            var (was, mine, other) = (before[name], ours[name], theirs[name]);
            var (hasMine, hasOther) = (ours.ContainsKey(name), theirs.ContainsKey(name));
            if (JsonNode.DeepEquals(mine, was) && hasMine == before.ContainsKey(name))
            {
                Take(other, hasOther);
            }
            else if (JsonNode.DeepEquals(other, was) && hasOther == before.ContainsKey(name))
            {
                Take(mine, hasMine);
            }
            else if (
                isRow
                && mine is JsonObject inner
                && other is JsonObject outer
                && Identity(inner) == Identity(outer)
            )
            {
                merged[name] = Merge(
                    was is JsonObject former && Identity(former) == Identity(inner) ? former : [],
                    inner,
                    outer,
                    oursWin,
                    isRow: false
                );
            }
            else if (
                mine is JsonArray list
                && other is JsonArray another
                && Items(list) is { } ourItems
                && Items(another) is { } theirItems
            )
            {
                merged[name] = Merge(was is JsonArray former ? Items(former) ?? [] : [], ourItems, theirItems, oursWin);
            }
            else
            {
                Take(oursWin ? mine : other, oursWin ? hasMine : hasOther);
            }

            void Take(JsonNode? value, bool has)
            {
                if (has)
                {
                    merged[name] = value?.DeepClone();
                }
            }
        }

        return merged;
    }

    // Lists of things that can be told apart: each is there if one has added it, and gone if one has removed it.
    private static JsonArray Merge(
        Dictionary<string, JsonObject> before,
        Dictionary<string, JsonObject> ours,
        Dictionary<string, JsonObject> theirs,
        bool oursWin
    )
    {
        var merged = new JsonArray();
        foreach (var id in (oursWin ? ours.Keys.Union(theirs.Keys) : theirs.Keys.Union(ours.Keys)))
        {
            var (was, mine, other) = (
                before.GetValueOrDefault(id),
                ours.GetValueOrDefault(id),
                theirs.GetValueOrDefault(id)
            );
            var taken =
                JsonNode.DeepEquals(mine, was) ? other
                : JsonNode.DeepEquals(other, was) || oursWin ? mine
                : other;
            if (taken is not null)
            {
                merged.Add(taken.DeepClone());
            }
        }

        return merged;
    }

    private static Dictionary<string, JsonObject>? Items(JsonArray list)
    {
        var items = new Dictionary<string, JsonObject>(StringComparer.Ordinal);
        return list.All(item => item is JsonObject row && Identity(row) is { Length: > 0 } id && items.TryAdd(id, row))
            ? items
            : null;
    }

    // What tells one thing from another; empty where nothing does.
    private static string Identity(JsonObject row) =>
        row["id"]?.ToJsonString()
        ?? row["uid"]?.ToJsonString()
        ?? row["key"]?.ToJsonString()
        ?? $"{row["instance"]?.ToJsonString()}{row["code"]?.ToJsonString()}";

    private static JsonNode? Parse(string? json) => json is null ? null : JsonNode.Parse(json);

    private static double Number(JsonObject row, string name) =>
        row[name] is JsonValue value && value.TryGetValue(out double number) ? number : 0;
}
