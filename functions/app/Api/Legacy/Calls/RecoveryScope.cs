using System.Globalization;
using Ham4Db.Functions.Decisions;

namespace Ham4Db.Functions.Api;

/// <summary>Chooses recoveries by what the path of a call means.</summary>
internal sealed class RecoveryScope(FleetLookup lookup)
{
    /// <summary>Recoveries with a numeric id.</summary>
    /// <exception cref="OperationException">It is no number.</exception>
    public static Func<RecoveryRecord, bool> WithId(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? recovery => recovery.NumericId == id
            : throw OperationException.Invalid($"Invalid recovery id: {text}");

    /// <summary>Recoveries of a cluster that is known by this hint, or that had this name or alias when they began.</summary>
    public async Task<Func<RecoveryRecord, bool>> OfClusterAsync(string hint, LegacyCall call)
    {
        // A cluster that is forgotten still has a history.
        var clusterId = (await FindClusterAsync(hint, call))?.ClusterId;
        return recovery =>
            recovery.ClusterId == clusterId
            || (clusterId is null && (recovery.ClusterName == hint || recovery.ClusterAlias == hint));
    }

    /// <summary>The cluster that is known by this hint; null for none.</summary>
    public async Task<ClusterRecord?> FindClusterAsync(string hint, LegacyCall call)
    {
        try
        {
            return await lookup.FindClusterAsync(hint, call.Engine, call.Cancellation);
        }
        catch (OperationException exception) when (exception.Error == OperationError.NotFound)
        {
            return null;
        }
    }
}
