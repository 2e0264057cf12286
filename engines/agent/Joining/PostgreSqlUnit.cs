using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>The only step that needs root on PostgreSQL: starting the server in its unit, so that systemctl keeps working.</summary>
internal sealed class PostgreSqlUnit(string unit) : IServerSetup
{
    /// <summary>The unit that runs the server, or else the one that Debian has for it, as under Patroni.</summary>
    /// <returns>Null if there is no unit that reports when the server has started.</returns>
    public static async Task<string?> FindAsync(LocalServer server) =>
        server.Product != "postgresql" ? null
        : await RunsAsync(server) ? server.Unit
        : await FindDebiansAsync(server.DataFolder);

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

    private static async Task<bool> RunsAsync(LocalServer server)
    {
        if (server.Unit.Length == 0)
        {
            return false;
        }

        var properties = await SystemSetup.RunAsync("systemctl", "show", "-p", "MainPID,Type", server.Unit);
        return properties.Split('\n') is var lines
            && lines.Contains($"MainPID={server.Pid}")
            && lines.Intersect(["Type=forking", "Type=notify"]).Any();
    }

    // The columns are the version, the name, the port, the state, the owner and the data directory.
    private static async Task<string?> FindDebiansAsync(string dataFolder)
    {
        var (_, clusters) = await SystemSetup.TryAsync(new("pg_lsclusters", ["--no-header"]));
        return clusters
            .Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(columns => columns.Length > 5 && columns[5] == dataFolder)
            .Select(columns => $"{columns[0]}-{columns[1]}")
            .Where(name => name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.'))
            .Select(name => $"postgresql@{name}.service")
            .FirstOrDefault();
    }
}
