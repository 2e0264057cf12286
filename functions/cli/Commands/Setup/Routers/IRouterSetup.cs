using System.Text.Json.Nodes;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>What <c>router add</c> does for one kind of router.</summary>
internal interface IRouterSetup
{
    string Name { get; }

    /// <summary>The systemd unit that serves the cluster.</summary>
    string Unit { get; }

    /// <summary>The resource with which the router is registered.</summary>
    string JoinPath { get; }

    /// <summary>Changes nothing.</summary>
    /// <exception cref="CliException">This host cannot run the router.</exception>
    Task CheckHostAsync(CancellationToken cancellationToken);

    /// <summary>Configures, starts, registers and tests the router.</summary>
    Task<AddedRouter> AddAsync(JoinClient manager, CancellationToken cancellationToken);

    /// <summary>Where applications connect.</summary>
    string Describe(string host, int port);
}

/// <summary>A router that works.</summary>
/// <param name="Request">The request that has registered it.</param>
/// <param name="Port">Where applications reach the primary.</param>
/// <param name="IsChanged">Its configuration has changed.</param>
/// <param name="Notes">What else the operator should know.</param>
internal sealed record AddedRouter(JsonObject Request, int Port, bool IsChanged, IReadOnlyList<string> Notes);
