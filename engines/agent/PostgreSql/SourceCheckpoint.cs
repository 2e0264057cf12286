using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>
/// Up to version 15 pg_rewind reads the source's timeline from its last checkpoint, which is an old one just after a promotion, and then finds that nothing
/// needs to be done. So one is asked for; a source that does not let us makes one by itself before long.
/// </summary>
internal sealed class SourceCheckpoint(DatabasePrograms programs, TimeProvider time)
{
    private const string IsNew = """
        SELECT (SELECT timeline_id FROM pg_control_checkpoint()) = ('x' || substr(pg_walfile_name(pg_current_wal_flush_lsn()), 1, 8))::bit(32)::int
        """;

    // checkpoint_timeout is five minutes where nobody has changed it.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(6);

    /// <param name="ask">Arguments of psql for a statement at the source.</param>
    /// <param name="progress">Is told why it takes long.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Why the source has no checkpoint on its current timeline; null if it has one.</returns>
    public async Task<string?> MakeAsync(
        Func<string, string[]> ask,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        var asked = await programs.BuildAsync("psql", ask("CHECKPOINT"), progress, cancellationToken);
        if (asked.Succeeded)
        {
            return null;
        }
        var start = time.GetTimestamp();
        while (true)
        {
            var seen = await programs.BuildAsync("psql", ask(IsNew), progress, cancellationToken);
            if (!seen.Succeeded)
            {
                return $"The source does not respond to Database:ManagerUser: {seen.Tail}";
            }
            if (seen.Output.Trim() == "t")
            {
                return null;
            }
            if (time.GetElapsedTime(start) > Patience)
            {
                return "The source made no checkpoint since its promotion, and Database:ManagerUser may not request one (GRANT pg_checkpoint).";
            }
            progress.Say(
                "waiting for the source's next checkpoint: Database:ManagerUser may not request one (GRANT pg_checkpoint)"
            );
            await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
        }
    }
}
