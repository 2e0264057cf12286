namespace Ham4Db.Functions.Configuration;

/// <summary>The values that the sources give, with the place of each. A later source is stronger.</summary>
internal sealed class OptionValues
{
    private readonly Dictionary<OptionKey, Assignment> _assignments = [];
    private readonly List<(string Place, string Key, string Text)> _backendErrors = [];
    private int _sources;

    /// <summary>Begins the next stronger source.</summary>
    public int BeginSource() => ++_sources;

    public bool IsSet(string name) => _assignments.ContainsKey(OptionKey.Find(name)!);

    /// <summary>Where the value of a key comes from; empty where nobody set it.</summary>
    public string PlaceOf(string name) => _assignments.GetValueOrDefault(OptionKey.Find(name)!)?.Entry.Place ?? "";

    /// <summary>Takes a value. Within one source a key may be given twice only by the same name, and the last one counts.</summary>
    public void Set(int source, OptionKey key, ConfigurationEntry entry, object value, ConfigurationReport report)
    {
        if (_assignments.TryGetValue(key, out var before) && before.Source == source)
        {
            if (string.Equals(before.Entry.Key, entry.Key, StringComparison.OrdinalIgnoreCase))
            {
                report.Warn(
                    entry.Place,
                    key.Name,
                    $"{key.Name} is given twice; this one takes effect, not the one at {before.Entry.Place}."
                );
            }
            else if (!before.Value.Equals(value))
            {
                Refuse(
                    key,
                    entry,
                    $"{before.Entry.Key} and {entry.Key} are two names of one key and differ: keep one of them.",
                    report
                );
            }
        }

        _assignments[key] = new(source, entry, value);
    }

    /// <summary>Takes note of a wrong value.</summary>
    public void Refuse(OptionKey key, ConfigurationEntry entry, string error, ConfigurationReport report)
    {
        if (key.Rule.Backend)
        {
            _backendErrors.Add((entry.Place, key.Name, error));
        }
        else
        {
            report.Fail(entry.Place, key.Name, error);
        }
    }

    /// <summary>Tells what is wrong with the keys of the backend, which is to be used.</summary>
    public void FailBackend(ConfigurationReport report)
    {
        foreach (var (place, key, text) in _backendErrors)
        {
            report.Fail(place, key, text);
        }
    }

    /// <summary>Defaults with the values set.</summary>
    public Ham4DbOptions ToOptions()
    {
        var options = new Ham4DbOptions();
        foreach (var (key, assignment) in _assignments)
        {
            key.Set(options, assignment.Value);
        }
        return options;
    }

    private sealed record Assignment(int Source, ConfigurationEntry Entry, object Value);
}
