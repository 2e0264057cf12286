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

/// <summary>Names a change of the setup.</summary>
/// <param name="Name">The cluster.</param>
/// <param name="Uid">The change.</param>
public sealed record SetupTicket(string Name, string Uid);

/// <summary>The orchestration of a change of the setup. Its progress is in the store, so its history holds no password.</summary>
public sealed class SetUpCluster(IServiceProvider services)
{
    /// <summary>Runs one step after the other.</summary>
    [Function(DurableNames.SetUpCluster)]
    public static async Task RunAsync([OrchestrationTrigger] TaskOrchestrationContext context)
    {
        // If the activity throws, SetupLauncher starts this orchestration again.
        var ticket = context.GetInput<SetupTicket>()!;
        var pause = await context.CallActivityAsync<int?>(DurableNames.RunSetupStep, ticket);
        if (pause is not { } seconds)
        {
            return;
        }

        if (seconds > 0)
        {
            await context.CreateTimer(TimeSpan.FromSeconds(seconds), CancellationToken.None);
        }

        context.ContinueAsNew(ticket);
    }

    /// <summary>Attempts the current step, and returns the seconds until the next attempt; null at the end.</summary>
    [Function(DurableNames.RunSetupStep)]
    public Task<int?> RunStepAsync(
        [ActivityTrigger] SetupTicket ticket,
        [DurableClient] DurableTaskClient client,
        FunctionContext context
    ) => services.GetRequiredService<SetupDriver>().AdvanceAsync(ticket, client, context.CancellationToken);
}
