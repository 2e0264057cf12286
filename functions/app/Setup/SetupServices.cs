using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Ham4Db.Agents;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Agents;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Common;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Configuration.Hosts;
using Ham4Db.Functions.Configuration.Joining;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Readiness;
using Ham4Db.Functions.ReadModel;
using Ham4Db.Functions.Rebuilding;
using Ham4Db.Functions.RollingRestarts;
using Ham4Db.Functions.Services;
using Ham4Db.Functions.State.Clusters;
using Ham4Db.Functions.State.Operations;
using Ham4Db.Functions.State.Setup;
using Ham4Db.Functions.Store;
using Ham4Db.OpenGaussAgent.Protocol;
using Ham4Db.Storage;
using Microsoft.Azure.Functions.Worker;
using Microsoft.DurableTask;
using Microsoft.DurableTask.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Functions.Setup;

internal static class SetupServices
{
    public static IServiceCollection AddSetup(this IServiceCollection services) =>
        services
            .AddSingleton<Enrollment>()
            .AddHostedService(provider => provider.GetRequiredService<Enrollment>())
            .AddSingleton<Admission>()
            .AddSingleton<HostJoining>()
            .AddSingleton<RouterJoining>()
            .AddSingleton<OwnedDatabases>()
            .AddSingleton<SetupAgents>()
            .AddSingleton<PortSurvey>()
            .AddSingleton<HostSurvey>()
            .AddSingleton<ManagedMembers>()
            .AddSingleton<SetupPlanner>()
            .AddSingleton<SetupLauncher>()
            .AddSingleton<SetupDriver>()
            .AddSingleton<AccountSteps>()
            .AddSingleton<HostSteps>()
            .AddSingleton<ClusterSteps>();
}
