using Ham4Db.Agent.Commands;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>Recognizes a server by its systemd unit, which only root defines. Any process can choose its name and its sockets.</summary>
internal static class SystemUnit
{
    private static readonly string[] MySqlUnits = ["mariadb", "mysql", "mysqld"];
    private static readonly string[] MySqlPrograms =
    [
        "mariadbd",
        "mysqld",
        "mariadbd-safe",
        "mysqld_safe",
        "mysql.server",
    ];

    /// <returns>Empty for none, and for a unit of a user's own systemd, whose name that user chooses.</returns>
    public static string Of(int pid)
    {
        try
        {
            var isOfUser = File.ReadAllText($"/proc/{pid}/cgroup").Contains("/user@", StringComparison.Ordinal);
            return isOfUser ? "" : ProcessTable.UnitOf($"{pid}");
        }
        catch (IOException)
        {
            return "";
        }
    }

    /// <summary>Whether a unit is named after MySQL or MariaDB, or starts one of them.</summary>
    public static async Task<bool> IsOfMySqlAsync(string unit)
    {
        if (unit.Length == 0)
        {
            return false;
        }

        if (MySqlUnits.Contains(Path.GetFileNameWithoutExtension(unit).Split('@')[0]))
        {
            return true;
        }

        var command = await SystemSetup.RunAsync("systemctl", "show", "-p", "ExecStart", "--", unit);
        return command.Split(' ').Any(word => word.Contains('/') && MySqlPrograms.Contains(Path.GetFileName(word)));
    }
}
