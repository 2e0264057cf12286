using Ham4Db.OpenGaussAgent.Access;
using Ham4Db.OpenGaussAgent.Actions;
using Ham4Db.OpenGaussAgent.Configuration;
using Ham4Db.OpenGaussAgent.Drills;
using Ham4Db.OpenGaussAgent.Fencing;
using Ham4Db.OpenGaussAgent.Instances;
using Ham4Db.OpenGaussAgent.Rebuilding;
using Ham4Db.OpenGaussAgent.Registration;
using Ham4Db.OpenGaussAgent.Restarting;

namespace Ham4Db.OpenGaussAgent.Hosting;

/// <summary>The agent's lease, fencing and operations, without its ports, its clock and its database.</summary>
internal static class AgentLogic
{
    public static IServiceCollection AddAgentLogic(this IServiceCollection services, AgentOptions options) =>
        services
            .AddSingleton(options)
            .AddSingleton(options.Database)
            .AddSingleton(provider => provider.GetRequiredService<ILoggerFactory>().CreateLogger("ham4db-agent"))
            .AddSingleton<DiskSpace>()
            .AddSingleton<InstanceDescriber>()
            .AddSingleton<OperationDesk>()
            .AddSingleton<LeaseTable>()
            .AddSingleton<TermFile>()
            .AddSingleton<RestartGate>()
            .AddSingleton<DrillFaults>()
            .AddHostedService(provider => provider.GetRequiredService<DrillFaults>())
            .AddSingleton<ActionRunner>()
            .AddSingleton<RebuildJournal>()
            .AddSingleton<RebuildActions>()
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
            .AddHostedService<Heartbeat>();
}
