using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Runs pg_rewind, and finds out whether the result can catch up with the source.</summary>
internal sealed class Rewind(
    DatabasePrograms programs,
    PostgreSqlServer server,
    ServerConfiguration configuration,
    TimeProvider time
)
{
    private const string StartLabel = "START WAL LOCATION: ";

    private string Folder => programs.DataFolder;

    private string Label => Path.Combine(Folder, "backup_label");

    /// <returns>Why the server needs a base backup; null if it was rewound.</returns>
    public async Task<string?> RunAsync(
        RejoinSource source,
        SourceFacts? facts,
        bool hasArchive,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (File.Exists(Label))
        {
            return "An earlier rewind or backup was interrupted before its recovery.";
        }

        var checkpoint = new SourceCheckpoint(programs, time);
        var problem = await checkpoint.MakeAsync(
            sql => PostgreSqlServer.SqlArguments(source.Connection, sql),
            progress,
            cancellationToken
        );
        if (problem is not null)
        {
            return problem;
        }

        try
        {
            await server.EnsureStoppedAsync(cancellationToken);
            await FinishCrashRecoveryAsync(progress, cancellationToken);
            var control = ControlFile.Read(Folder);
            var fork = facts?.ForkFrom(control);
            if (control is { IsShutDown: true } && control.Timeline == facts?.Timeline)
            {
                return "The server has written WAL on the source's own timeline, which pg_rewind does not detect.";
            }
            if (control?.WalEnd?.Position != fork && control is { IsShutDown: true } && control.Checkpoint < fork)
            {
                return "The server's WAL ends before the timelines fork, which pg_rewind cannot repair.";
            }

            progress.Say("rewinding");
            string[] archive = hasArchive ? ["--restore-target-wal", .. configuration.ForRewind] : [];

            // restore_command needs the server's variables, but those of libpq would change the login to the source.
            var variables = configuration
                .ReadVariables()
                .Where(variable =>
                    !variable.Key.StartsWith("PG", StringComparison.Ordinal)
                    || variable.Key.StartsWith("PGBACKREST_", StringComparison.Ordinal)
                );
            var result = await programs
                .With(hasArchive ? variables : [])
                .BuildAsync(
                    "pg_rewind",
                    ["-D", Folder, $"--source-server={source.Connection}", "--progress", .. archive],
                    progress,
                    cancellationToken
                );
            if (!result.Succeeded)
            {
                return $"pg_rewind failed: {result.Tail}";
            }

            var needed = FindMissingStart() ?? fork;
            return hasArchive ? null : await CheckWalAsync(source, needed, progress, cancellationToken);
        }
        finally
        {
            // Crash recovery and pg_rewind both remove the file that keeps the server from starting as a primary.
            if (Directory.Exists(Folder))
            {
                configuration.Settings.MarkStandby();
            }
        }
    }

    private static async Task<string?> CheckWalAsync(
        RejoinSource source,
        ulong? needed,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        var facts = await source.ReadAsync(progress.Warn, cancellationToken);
        return needed is { } position && facts?.HasRemoved(position) == true
            ? $"The server cannot catch up after pg_rewind: the source has removed the WAL at {WalPosition.Text(position)}."
            : null;
    }

    // pg_rewind would do this itself, but its checkpoints would recycle the WAL that it reads afterward.
    private async Task FinishCrashRecoveryAsync(IActionProgress progress, CancellationToken cancellationToken)
    {
        if (ControlFile.Read(Folder) is not { IsShutDown: false, IsShutDownInRecovery: false })
        {
            return;
        }

        progress.Say("finishing crash recovery");

        // Single-user mode refuses standby.signal. It reads no pg_hba.conf, without which no postmaster starts.
        // The kept postgresql.auto.conf replaces this one afterward.
        configuration.Settings.Set(new() { ["hba_file"] = "/ham4db-agent is rewinding this server" });
        File.Delete(StandbyFence.PathIn(Folder));
        await programs
            .With(configuration.ReadVariables())
            .BuildAsync(
                "postgres",
                ["--single", "-D", Folder, .. configuration.ForServer, "-c", "wal_keep_size=1TB", "template1"],
                progress,
                cancellationToken
            );
    }

    /// <summary>Where replay begins, if that segment is not in pg_wal.</summary>
    private ulong? FindMissingStart()
    {
        var line = File.Exists(Label) ? File.ReadLines(Label).FirstOrDefault("") : "";
        var words = line.Replace(StartLabel, "", StringComparison.Ordinal).TrimEnd(')').Split(' ');
        if (words is not [var position, "(file", var segment])
        {
            return null;
        }

        return File.Exists(Path.Combine(Folder, "pg_wal", segment)) ? null : WalPosition.Parse(position);
    }
}
