using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Monitoring;

/// <summary>Makes the option files of joined MySQL and MariaDB hosts follow the placement. No running server changes.</summary>
public sealed partial class StartOptionUpkeep(
    AgentDirectory agents,
    AgentClient client,
    Ham4DbOptions options,
    ILogger<StartOptionUpkeep> logger
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Whether a member would start otherwise than its placement requires, and its agent can change that.</summary>
    public bool IsDue(ClusterTopology topology, ClusterMember member, ServerSetup setup) =>
        member is { Key.Engine: DatabaseEngine.MySql, Placement: not null }
        && setup.Agent is { StartsReadOnly: true } found
        && found.StartsAcknowledging != IsToAcknowledge(topology, member)
        && options.Stored.FindHost(member.Key.Host) is not null
        && !ObserveOnly.Applies(options, topology);

    /// <summary>Requests the change. The next inspection shows whether it was made, and corrects a late one.</summary>
    public async Task RunAsync(ClusterTopology topology, ClusterMember member, CancellationToken cancellationToken)
    {
        var step = IsToAcknowledge(topology, member)
            ? SetupStep.SetupStartAcknowledging
            : SetupStep.SetupStartWithoutAcknowledging;
        try
        {
            if (agents.Find(member.Key) is { } agent)
            {
                await client.SetUpAsync(agent, new() { Step = step }, Timeout, cancellationToken);
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            LogFailed(logger, member.Key, exception.Message);
        }
    }

    // Any server of a standby site can become its leader, whose acknowledgments a failover does not look for.
    private static bool IsToAcknowledge(ClusterTopology topology, ClusterMember member) =>
        topology.MayStartAcknowledging(member) && !topology.IsAtStandbySite(member);

    [LoggerMessage(
        EventId = 3991,
        Level = LogLevel.Warning,
        Message = "The option file of {Instance} does not follow its placement yet: {Reason}"
    )]
    private static partial void LogFailed(ILogger logger, InstanceKey instance, string reason);
}
