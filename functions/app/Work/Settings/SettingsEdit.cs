using System.Globalization;
using Ham4Db.Agents;

namespace Ham4Db.Functions.Work;

/// <summary>What one <c>ham4db set</c> asks for.</summary>
/// <param name="Set">The new values by name.</param>
/// <param name="Unset">The settings that are no longer chosen.</param>
/// <param name="AddedRules">The access rules to append.</param>
/// <param name="RemovedRules">The access rules to remove.</param>
internal sealed record SettingsEdit(
    IReadOnlyDictionary<string, string> Set,
    IReadOnlyList<string> Unset,
    IReadOnlyList<string> AddedRules,
    IReadOnlyList<string> RemovedRules
)
{
    private const int MostItems = 100;

    public IEnumerable<string> Names => Set.Keys.Concat(Unset);

    /// <summary>Spells names and rules in one way, as the servers accept any.</summary>
    /// <exception cref="OperationException">The request is empty, too large or contradictory.</exception>
    public static SettingsEdit Of(
        IEnumerable<KeyValuePair<string, string?>> set,
        IEnumerable<string?> unset,
        IEnumerable<string?> addedRules,
        IEnumerable<string?> removedRules
    )
    {
        var values = set.Select(setting => KeyValuePair.Create(NameOf(setting.Key), setting.Value ?? "")).ToList();
        var removed = unset.Select(NameOf).ToList();
        var (added, dropped) = (addedRules.Select(RuleOf).ToList(), removedRules.Select(RuleOf).ToList());
        List<string> items = [.. values.Select(setting => setting.Key), .. removed, .. added, .. dropped];
        if (items.Count is 0 or > MostItems || items.Contains("") || items.Distinct().Count() < items.Count)
        {
            throw OperationException.Invalid($"Name from 1 to {MostItems} settings and access rules, and each once.");
        }

        return new(values.ToDictionary(), removed, added, dropped);
    }

    /// <summary>The chosen settings after this edit. Removing what is not chosen changes nothing, so it can be repeated.</summary>
    public ServerChoices ApplyTo(ServerChoices present) =>
        new(
            present.Version + 1,
            present.Values.Where(setting => !Names.Contains(setting.Key)).Concat(Set).ToDictionary(),
            [.. present.AccessRules.Except(RemovedRules).Union(AddedRules)]
        );

    /// <summary>A line for each setting and rule that this edit names.</summary>
    /// <param name="present">The chosen settings before it.</param>
    /// <param name="running">The values in effect on the primary.</param>
    public IEnumerable<string> Describe(ServerChoices present, IReadOnlyDictionary<string, string> running)
    {
        IEnumerable<string> lines =
        [
            .. Set.Select(setting =>
                present.Values.GetValueOrDefault(setting.Key) == setting.Value
                    ? $"{setting.Key}: {Show(setting.Value)} is chosen already"
                    : $"{setting.Key}: {Show(InUnitsOf(setting.Value, Before(setting.Key)))} -> {Show(setting.Value)}"
            ),
            .. Unset.Select(name =>
                present.Values.ContainsKey(name)
                    ? $"{name}: {Show(Before(name))} -> each server's own value"
                    : $"{name}: no value is chosen"
            ),
            .. AddedRules.Select(rule => present.AccessRules.Contains(rule) ? $"Exists already: {rule}" : $"+ {rule}"),
            .. RemovedRules.Select(rule => present.AccessRules.Contains(rule) ? $"- {rule}" : $"Not chosen: {rule}"),
        ];
        return lines.Select(AgentFailures.Clean);

        string Before(string name) => present.Values.GetValueOrDefault(name) ?? running.GetValueOrDefault(name, "");

        static string Show(string value) => value.Length > 0 ? value : "''";
    }

    // MySQL and MariaDB report bytes, and users write 8G.
    private static string InUnitsOf(string wanted, string value)
    {
        if (
            wanted is not [.., >= '0' and <= '9', 'K' or 'M' or 'G' or 'k' or 'm' or 'g']
            || !long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes)
            || bytes == 0
        )
        {
            return value;
        }

        var steps = Math.Min((int)long.TrailingZeroCount(bytes) / 10, 3);
        return steps == 0 ? value : $"{bytes >> (10 * steps)}{"KMG"[steps - 1]}";
    }

    private static string NameOf(string? name) => (name ?? "").Trim().Replace('-', '_').ToLowerInvariant();

    private static string RuleOf(string? rule) =>
        string.Join(' ', (rule ?? "").Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
}
