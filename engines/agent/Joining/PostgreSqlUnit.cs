using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>The only step that needs root on PostgreSQL: starting the server in its unit, so that systemctl keeps working.</summary>
internal sealed class PostgreSqlUnit(string unit) : IServerSetup
{
    /// <summary>Whether a unit runs the server itself, and reports when it has started.</summary>
    public static async Task<bool> RunsAsync(LocalServer server)
    {
        if (server is not { Product: "postgresql", Unit.Length: > 0 })
        {
            return false;
        }

        var properties = (await SystemSetup.RunAsync("systemctl", "show", "-p", "MainPID,Type", server.Unit)).Split(
            '\n'
        );
        return properties.Contains($"MainPID={server.Pid}")
            && properties.Intersect(["Type=forking", "Type=notify"]).Any();
    }

    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        if (request.Step != SetupStep.SetupStart)
        {
            return new() { Problems = { "The helper only starts PostgreSQL." } };
        }

        // The agent stops the server itself. "start" would do nothing until systemd has noticed that.
        await SystemSetup.RunAsync("systemctl", "restart", unit);
        return new();
    }
}
