using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>What the faults have done to the servers. What Ham4Db has done to them is no reason to wait.</summary>
internal sealed class Damage(Truth truth)
{
    private readonly HashSet<Server> _down = [];
    private readonly Dictionary<Server, TimeSpan> _lastDownAt = [];

    public void OnChange()
    {
        foreach (var server in truth.World.Servers)
        {
            if (_down.Contains(server) || (server.Phase != ServerPhase.Running && IsKeptDown(server)))
            {
                _down.Add(server);
                _lastDownAt[server] = truth.Now;
            }

            if (server.Phase == ServerPhase.Running)
            {
                _down.Remove(server);
            }
        }
    }

    /// <summary>A server that Ham4Db has stopped or suspended counts, as long as its agent could bring it back.</summary>
    public bool Reaches(Manager manager, Server server)
    {
        if (!truth.Connects(manager.Host, server.Host) || truth.Forgotten.Contains(server) || _down.Contains(server))
        {
            return false;
        }

        // Only the agent can reach openGauss, and only the agent votes.
        var needsAgent = !server.IsResponsive || server is OpenGaussServer || truth.Setup.IsProtected;
        var hangs = server.Process is { IsDead: false, IsStopped: true, IsOnlySignaled: false };
        return !hangs && (!needsAgent || truth.AgentOf(server) is { Listening.IsRunning: true });
    }

    public bool WasDownSinceLastCommit(Server server) =>
        _down.Contains(server) || (_lastDownAt.TryGetValue(server, out var at) && at >= truth.LastCommitAt);

    public bool WasRestoredSinceLastCommit(Server server) =>
        truth
            .StrikesSince(truth.LastCommitAt)
            .Any(strike => strike.Kind == FaultKind.RestoreServer && strike.Server == server);

    /// <summary>Whether a replica certainly has all that it acknowledged. A relay log is not durable.</summary>
    public bool HasIntactLog(Server replica) =>
        !WasRestoredSinceLastCommit(replica) && (replica is WalServer || !WasDownSinceLastCommit(replica));

    private bool IsKeptDown(Server server) =>
        !server.Host.IsOn
        || server.StartBlockers > 0
        || truth.Strikes.Exists(strike =>
            strike
                is { EndedAt: null, Kind: FaultKind.KillServer or FaultKind.RestartServer or FaultKind.RestoreServer }
            && strike.Server == server
        );
}
