using System.Security.Cryptography;
using System.Text;

namespace Ham4Db.Functions.Decisions;

/// <summary>Begins and extends a cluster's incident. Pure.</summary>
internal static class IncidentTransitions
{
    /// <summary>The open incident with one more sign of trouble, or a new one.</summary>
    public static Incident Extend(ClusterState state, string clusterId, DateTimeOffset now) =>
        state.FindIncident(now) is { } open ? open with { ActiveAt = now } : new(NextId(state, clusterId), now, now);

    // Managers that lose the store together with the primary each begin the incident, from the same copy of the last one.
    private static string NextId(ClusterState state, string clusterId)
    {
        var origin = $"{clusterId}|{state.Incident?.Id}|{state.Incident?.ActiveAt.UtcTicks}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(origin)))[..16];
    }
}
