using Ham4Db.Agent.Access;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Drills;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Rebuilding;
using Ham4Db.Agent.Registration;
using Ham4Db.Agent.Restarting;

namespace Ham4Db.Agent.Hosting;

/// <summary>The agent's lease, fencing and operations, without its ports, its clock and its database.</summary>
internal static class AgentLogic
{
    public static IServiceCollection AddAgentLogic(this IServiceCollection services, AgentOptions options) =>
        services
            .AddSingleton(options)
            .AddSingleton(options.Database)
            .AddSingleton(provider => provider.GetRequiredService<ILoggerFactory>().CreateLogger("ham4db-agent"))
            .AddSingleton<DiskSpace>()
            .AddSingleton<DiskHistory>()
            .AddSingleton<InstanceDescriber>()
            .AddSingleton<OperationDesk>()
            .AddSingleton<LeaseTable>()
            .AddSingleton<TermFile>()
            .AddSingleton<PauseFile>()
            .AddSingleton<VoterFile>()
            .AddSingleton<VoterHost>()
            .AddHostedService(provider => provider.GetRequiredService<VoterHost>())
            .AddSingleton<RestartGate>()
            .AddSingleton<DrillFaults>()
            .AddHostedService(provider => provider.GetRequiredService<DrillFaults>())
            .AddSingleton<ActionRunner>()
            .AddSingleton<RebuildJournal>()
            .AddSingleton<RebuildActions>()
            .AddSingleton<KeptData>()
            .AddSingleton<IdentityCheck>()
            .AddSingleton<ServerProof>()
            .AddSingleton<OwnCertificate>()
            .AddSingleton<Contacts>()
            .AddSingleton(provider => provider.GetRequiredService<StateStore>().LoadLease())
            .AddSingleton<WriteLease>()
            .AddSingleton<Watchdogs>()
            .AddSingleton<WitnessPoll>()
            .AddSingleton<SourceReport>()
            .AddHostedService(provider => provider.GetRequiredService<ServerProof>())
            .AddHostedService<FenceGuard>()
            .AddHostedService<LeaseGuard>()
            .AddSingleton<StateDiskWatch>()
            .AddHostedService(provider => provider.GetRequiredService<StateDiskWatch>())
            .AddSingleton<Heartbeat>()
            .AddHostedService(provider => provider.GetRequiredService<Heartbeat>());
}
