extern alias Agent;

using Agent::Ham4Db.Agent.Configuration;
using Agent::Ham4Db.Agent.Instances;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Agents;

/// <summary>A simulated server in the process table.</summary>
internal sealed class SimServerProcess(DatabaseOptions options, Server server) : ServerProcess(options)
{
    public static Postmaster Of(Server server) =>
        server.Phase == ServerPhase.Down
            ? new(
                new() { WasShutDown = server is WalServer { HasCrashed: false } },
                StartedUnixSeconds: null,
                Port: null,
                SocketFolder: null
            )
            : new(
                new()
                {
                    Alive = true,
                    Pid = server.Process.Id,
                    State = server.Process.IsSignaled ? "T" : "S",
                },
                server is WalServer ? server.StartedAt.ToUnixTimeSeconds() : null,
                server.Port,
                SocketFolder: null
            );

    public override Postmaster Read() => Of(server);

    public override Postmaster ReadIn(string folder) => Read();

    public override string Identify() => $"{server.Process.Id}";

    public override string[] ReadArguments(int pid) => ["simulated"];

    public override string FindUnit(int pid) => "";

    public override bool MaySignal(int pid) => pid > 0;

    public override void Kill(int pid)
    {
        if (server.Process.Id == pid)
        {
            server.World.TellChange(server.Host, server, "kills the server");
            server.Kill();
        }
    }

    public override void Suspend(int pid)
    {
        if (server.Process is { IsDead: false, IsSignaled: false } process && process.Id == pid)
        {
            server.World.TellChange(server.Host, server, "suspends the server");
            process.Stop(StopCauses.Signal);
        }
    }

    public override void Resume(int pid)
    {
        if (server.Process is { IsDead: false, IsSignaled: true } process && process.Id == pid)
        {
            server.World.TellChange(server.Host, server, "resumes the server");
            server.ResumedUnder = server.World.Servers.Max(other => other.Reign);
            server.ResumedAt = server.World.Now;
            process.Continue(StopCauses.Signal);
        }
    }
}
