using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.Restarting;

/// <summary>Asks systemd what it intends for a server that is down.</summary>
internal sealed class ServiceUnit(DatabaseOptions options, CommandRunner runner)
{
    /// <summary>Why the server is left to systemd; null if systemd has no objection or cannot be asked.</summary>
    public async Task<string?> FindObjectionAsync(string unit, CancellationToken cancellationToken)
    {
        if (unit.Length == 0)
        {
            return null;
        }
        var command = new Command(
            "systemctl",
            ["show", "-p", "LoadState,ActiveState,Result", "--", unit],
            options.QueryTimeout
        );
        var result = await runner.RunAsync(command, cancellationToken);
        return result.TimedOut ? "systemd does not respond." : Judge(unit, result.Output);
    }

    /// <summary>The objection that follows from the output of <c>systemctl show</c>.</summary>
    internal static string? Judge(string unit, string properties)
    {
        var lines = properties.Split('\n');
        bool Has(params string[] any) => lines.Intersect(any).Any();

        if (Has("ActiveState=activating", "ActiveState=deactivating"))
        {
            return $"systemd is starting or stopping {unit}.";
        }
        if (Has("Result=start-limit-hit"))
        {
            return $"systemd has stopped restarting {unit}.";
        }

        // A stop that times out ends with SIGKILL, which looks like a crash.
        return Has("ActiveState=inactive", "Result=timeout", "LoadState=masked")
            ? $"{unit} was stopped or masked."
            : null;
    }
}
