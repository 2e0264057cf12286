using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.MySql;

/// <summary>Keeps a MariaDB copy from running its donor's scheduled events, which read_only does not stop.</summary>
internal sealed class CopiedEvents(DatabaseOptions options, MySqlServer server, CommandRunner runner)
{
    private const string Program = "mariadbd";
    private const int EmptyTableBytes = 8192;

    // The timestamps identify an event when a promotion enables it again.
    private static readonly byte[] Statement =
        "UPDATE mysql.event SET status = 'SLAVESIDE_DISABLED', created = created, modified = modified WHERE status = 'ENABLED';\n"u8.ToArray();

    /// <summary>Marks the events as replication does. Bootstrap mode has no scheduler, network or privilege checks.</summary>
    public async Task DisableAsync(string folder, IActionProgress progress, CancellationToken cancellationToken)
    {
        if (new FileInfo(Path.Combine(folder, "mysql", "event.MAD")) is { Exists: true, Length: <= EmptyTableBytes })
        {
            return;
        }
        string[] arguments =
        [
            "--no-defaults",
            "--bootstrap",
            "--skip-innodb",
            "--default-storage-engine=Aria",
            $"--datadir={folder}",
            $"--user={Environment.UserName}",
        ];
        var command = new Command(FindProgram(), arguments, options.ActionTimeout)
        {
            OnProcess = progress.Works,
            WriteInput = (input, token) => input.WriteAsync(Statement, token).AsTask(),
        };
        var result = await runner.RunAsync(command, cancellationToken);
        if (!result.Succeeded)
        {
            // The events of a replica are disabled already, so EnsureIdleAsync decides.
            progress.Warn($"{Program} could not disable scheduled events in the copy: {result.Tail}");
        }
    }

    /// <summary>Fails if the server, which runs on the copy now, is running an event or waiting for one.</summary>
    public async Task EnsureIdleAsync(CancellationToken cancellationToken)
    {
        var signs = await server.QueryAsync(
            """
            SELECT 1 FROM information_schema.PROCESSLIST WHERE USER = 'event_scheduler' AND STATE = 'Waiting for next activation';
            SHOW GLOBAL STATUS WHERE Variable_name = 'Executed_events' AND Value > 0
            """,
            cancellationToken
        );
        if (signs.Count > 0)
        {
            throw new ActionFailedException(
                $"The copy runs the donor's scheduled events. Copy a replica, or make {Program} available in Database:BinFolder."
            );
        }
    }

    // Packages install the server apart from the client programs.
    private string FindProgram()
    {
        var bin = options.BinFolder.Length > 0 ? options.BinFolder : "/usr/bin";
        string[] folders = [bin, $"{bin}/../sbin", $"{bin}/../libexec"];
        return folders.Select(folder => Path.Combine(folder, Program)).FirstOrDefault(File.Exists) ?? Program;
    }
}
