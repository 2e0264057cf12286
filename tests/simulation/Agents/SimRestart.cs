extern alias Agent;

using Agent::Ham4Db.Agent.Fencing;
using Agent::Ham4Db.Agent.Restarting;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Agents;

/// <summary>Restarts a crashed server under the conditions of the real engines.</summary>
internal sealed class SimRestart(SimDatabase database, WriteLease lease) : IRestartMethod
{
    public bool HasCrashed(SeenServer server) => database.Server.HasCrashed;

    public string? WhyNotStart(SeenServer server) =>
        database.Server switch
        {
            BinlogServer { StartsReadOnly: false } => "It may start writable.",
            PostgreSqlServer { Signal.Order: not null } => "It is fenced.",
            PostgreSqlServer { Signal: null } when !lease.IsUndisputed =>
                "No manager confirms that it is still the primary.",
            _ => null,
        };

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (database.Server is PostgreSqlServer { Signal: null, StartsInert: false } primary)
        {
            database.EnsureRoom();
            primary.SetDefaultReadOnly(true);
        }

        return database.StartAsync(cancellationToken);
    }
}
