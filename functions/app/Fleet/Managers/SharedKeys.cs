using System.Security.Cryptography;
using System.Text.Json;
using Ham4Db.Core.Health;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>The settings on which managers must agree, because any of them may run a failover or serve a request.</summary>
public sealed class SharedKeys(ConfigurationState configuration)
{
    // A digest is stored and may be of a secret, so it is too short to confirm a guess.
    private const int DigestBytes = 2;

    private static readonly string[] Beginnings =
    [
        "Access",
        "Administrator",
        "Authentication",
        "DataLoss",
        "Failover",
        "HangTolerance",
        "Prevent",
        "Promot",
        "Recover",
        "Webhooks",
    ];
    private static readonly string[] Endings = ["ClusterFilters", "Processes", "Admins"];

    private Digested? _last;

    /// <summary>A digest of each such setting that does not have its default.</summary>
    public IReadOnlyDictionary<string, string> Digests
    {
        get
        {
            // Every reload brings new notes.
            var (notes, last) = (configuration.Notes, _last);
            last = ReferenceEquals(last?.Notes, notes) ? last : new(notes, DigestsOf(configuration.Options));
            _last = last;
            return last.Digests;
        }
    }

    /// <summary>Warns of each manager that differs from this one. An older version reports nothing.</summary>
    public IEnumerable<CheckLine> Compare(IEnumerable<ManagerRecord> managers) =>
        managers
            .Select(manager => (manager.Address, Keys: FindDifferences(manager.Settings ?? Digests)))
            .Where(other => other.Keys.Count > 0)
            .Select(other => new CheckLine(
                CheckTopic.Managers,
                CheckStatus.Warn,
                $"The manager at {other.Address} has other values than this one for {string.Join(", ", other.Keys)}. Give every manager the same configuration, and reload it."
            ));

    private static bool IsShared(OptionKey key) =>
        Array.Exists(Beginnings, word => key.Name.StartsWith(word, StringComparison.Ordinal))
        || Array.Exists(Endings, word => key.Name.EndsWith(word, StringComparison.Ordinal));

    private static Dictionary<string, string> DigestsOf(Ham4DbOptions options) =>
        OptionKey
            .All.Where(key => IsShared(key) && !key.IsSame(options, OptionKey.Defaults))
            .ToDictionary(
                key => key.Name,
                key =>
                    Convert.ToHexStringLower(
                        SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(key.Get(options)))[..DigestBytes]
                    )
            );

    private List<string> FindDifferences(IReadOnlyDictionary<string, string> theirs) =>
        [
            .. Digests
                .Keys.Union(theirs.Keys)
                .Where(key => Digests.GetValueOrDefault(key) != theirs.GetValueOrDefault(key))
                .Order(StringComparer.Ordinal),
        ];

    private sealed record Digested(object Notes, IReadOnlyDictionary<string, string> Digests);
}
