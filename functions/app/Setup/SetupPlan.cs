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

/// <summary>A change of the setup in the making.</summary>
internal sealed class SetupPlan(string name, SetupAction action, IReadOnlyList<string> named, ManagedCluster? existing)
{
    public string Name => name;

    public SetupAction Action => action;

    /// <summary>The hosts of the request.</summary>
    public IReadOnlyList<string> Named => named;

    public ManagedCluster? Existing => existing;

    /// <summary>The hosts that the cluster has from the start of the change.</summary>
    public List<string> Hosts { get; } = [];

    public List<string> Installed { get; } = [.. existing?.Installed ?? []];

    public bool UsesTls { get; set; } = existing?.UsesTls ?? false;

    public bool Degrades { get; set; }

    public List<SetupTask> Steps { get; } = [];

    public List<string> Notes { get; } = [];

    public List<string> Refusals { get; } = [];

    public void Add(SetupTaskKind kind, string description, string host = "") =>
        Steps.Add(new(kind, host, description));

    public void UpdateAgents(IEnumerable<string> hosts)
    {
        foreach (var host in hosts)
        {
            Add(SetupTaskKind.UpdateAgent, $"Give the agent of {host} its passwords.", host);
        }
    }

    public SetupRun ToRun(string uid, string actor, DateTimeOffset now) =>
        new()
        {
            Uid = uid,
            Action = action,
            Named = named,
            Actor = actor,
            Degrades = Degrades,
            Steps = Steps,
            Notes = Notes,
            StepStartedAt = now,
            UpdatedAt = now,
        };
}
