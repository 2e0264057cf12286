using System.Globalization;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Fleet;

/// <summary>What is not as it should be with an agent that is accepted all the same: one that is turned away might stop its primary.</summary>
internal sealed class AgentWarnings(EngineRegistry engines, MisdirectedAgents misdirected, Ham4DbOptions options)
{
    /// <summary>The warning about an agent that has fenced its server.</summary>
    public const string Suspended = "The agent has suspended the primary because its write lease expired.";

    /// <summary>The same for a server that is not monitored, which no recovery will replace or resume.</summary>
    public const string SuspendedUnmonitored =
        Suspended
        + " If no other server was promoted, resume it by restarting its agent with Fencing:Enabled set to false.";

    /// <summary>The warnings, in words; most often none.</summary>
    /// <param name="record">The agent.</param>
    /// <param name="beside">Ids of all agents that say that they are beside the same instance, its own included.</param>
    /// <param name="isMatched">Whether its server is monitored.</param>
    public IReadOnlyList<string> Of(AgentRecord record, IEnumerable<string> beside, bool isMatched)
    {
        var warnings = new List<string>();
        if (!isMatched && Unmatched(record) is { } unmatched)
        {
            warnings.Add(unmatched);
        }
        if (SelfFencing(record.Report) is { } unsafeFencing)
        {
            warnings.Add(unsafeFencing);
        }
        if (misdirected.Find(record.Report.Id) is { } wrongServer)
        {
            warnings.Add(wrongServer);
        }

        if (record.Report.IsSuspended)
        {
            warnings.Add(isMatched ? Suspended : SuspendedUnmonitored);
        }
        if (record.Report.Protocol == AgentProtocol.Original)
        {
            warnings.Add("The agent supports only the legacy Ham4DB protocol: it is listed, but receives no requests.");
        }
        if (!engines.Has(record.Report.Engine))
        {
            warnings.Add(
                $"The engine {record.Report.Engine} is not part of this deployment: its instance is not monitored."
            );
        }
        if (
            record.Instance is { } key
            && HostFilters.Matches(options.DiscoveryIgnoreHostnameFilters, key.Host, key.Port)
        )
        {
            warnings.Add($"{key} matches DiscoveryIgnoreHostnameFilters: it is not monitored.");
        }
        if (record.Instance is { } own && beside.Where(id => id != record.Report.Id).ToList() is { Count: > 0 } others)
        {
            warnings.Add(
                $"{string.Join(", ", others)} {(others.Count == 1 ? "says" : "say")} that it manages {own} too; the agent with the latest heartbeat is used."
            );
        }
        return warnings;
    }

    /// <summary>The warning for an agent whose server is not monitored; null if the configuration excludes that server, or a setup is adding it.</summary>
    public string? Unmatched(AgentRecord record) =>
        record.Instance is { } key
        && engines.Has(key.Engine)
        && options.Stored.ClusterOf(key.Host) is not { Run.State: SetupState.Running }
        && !HostFilters.Matches(options.DiscoveryIgnoreHostnameFilters, key.Host, key.Port)
            ? $"The agent of {key} matches no monitored server, so self-fencing is off. For a new server, run 'ham4db replica add' or 'ham4db discover'. Otherwise set its AdvertisedAddress and Database:Port to the address in the topology."
            : null;

    /// <summary>The one inequality that keeps two primaries apart where the old one is cut off; null where it holds, or where the agent does not fence itself.</summary>
    public string? SelfFencing(AgentReport report) =>
        report.LeaseWitnesses is not null
        || report.SelfFencingSeconds <= 0
        || report.SelfFencingSeconds < options.PromoteUnreachedAfterSeconds
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"Its primary may accept writes for {report.SelfFencingSeconds:0.##} s after it was cut off, and this service promotes a standby {options.PromoteUnreachedAfterSeconds} s after it could not reach the old primary (PromoteUnreachedAfterSeconds): the first must be shorter, or there may be two primaries."
            );
}
