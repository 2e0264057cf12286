using System.Globalization;

namespace Ham4Db.Functions.Decisions;

/// <summary>The key of a cluster's entity, and the end of its orchestrations' instance IDs.</summary>
/// <param name="ClusterId">The cluster.</param>
/// <param name="Generation">See <see cref="ClusterState.Generation"/>.</param>
public readonly record struct DurableKey(string ClusterId, int Generation)
{
    /// <summary>The cluster's entity.</summary>
    public EntityInstanceId Entity => new(DurableNames.ClusterEntity, ToString());

    /// <summary>Reads an entity's key, or the generation of an instance ID.</summary>
    public static DurableKey Parse(string key) =>
        key.Split('~') is [var id, var suffix] && int.TryParse(suffix, CultureInfo.InvariantCulture, out var generation)
            ? new(id, generation)
            : new(key, 0);

    /// <inheritdoc/>
    public override string ToString() => Generation == 0 ? ClusterId : $"{ClusterId}~{Generation}";
}
