using System.Text.Json;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>A manager as the shared store last showed it.</summary>
/// <param name="Address">Where it serves.</param>
/// <param name="Shards">The shards that it monitored.</param>
public sealed record KnownManager(string Address, IReadOnlyList<int> Shards);

/// <summary>
/// The working managers when this one last read the shared store, by name. The list is also kept in the data directory,
/// so that a manager that starts during an outage of the store knows the others.
/// </summary>
public sealed class KnownManagers(Ham4DbOptions options)
{
    /// <summary>The name of the file. It may be deleted at any time.</summary>
    public const string FileName = "managers.json";

    private readonly Lock _lock = new();
    private volatile IReadOnlyList<KnownManager>? _all;
    private string? _saved;

    /// <summary>The managers; empty if they are unknown.</summary>
    public IReadOnlyList<KnownManager> All => _all ??= Load();

    private string FilePath => Path.Combine(options.DataFolder, FileName);

    /// <summary>Takes what the store shows now.</summary>
    public void Keep(IReadOnlyList<KnownManager> managers)
    {
        _all = managers;
        var json = FleetJson.Write(managers);
        lock (_lock)
        {
            if (json != _saved && Directory.Exists(options.DataFolder) && TrySave(json))
            {
                _saved = json;
            }
        }
    }

    private bool TrySave(string json)
    {
        try
        {
            File.WriteAllText($"{FilePath}.new", json);
            File.Move($"{FilePath}.new", FilePath, overwrite: true);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The disk has an alert of its own, and the next heartbeat tries again.
            return false;
        }
    }

    private List<KnownManager> Load()
    {
        try
        {
            var managers = JsonSerializer.Deserialize<List<KnownManager?>>(
                File.ReadAllText(FilePath),
                FleetJson.Options
            );
            return
            [
                .. (managers ?? []).OfType<KnownManager>().Where(one => one is { Address: not null, Shards: not null }),
            ];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            // This manager then sends every alert itself.
            return [];
        }
    }
}
