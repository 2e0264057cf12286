using System.Globalization;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>The WAL archive during a switchover.</content>
internal sealed partial class PostgreSqlSession
{
    // Before version 14, restore_command needs a restart. The bypass needs a POSIX shell.
    private const string ArchiveState = """
        SELECT (context = 'sighup' AND source <> 'command line' AND version() !~* 'visual c|msvc|mingw|windows')::text,
          current_setting('is_superuser'), (current_setting('server_version_num')::int >= 150000)::text,
          CASE WHEN current_setting('archive_mode') = 'off' THEN 0 ELSE extract(epoch FROM current_setting('archive_timeout')::interval) END::bigint::text,
          greatest(0, extract(epoch FROM now() - greatest(last_archived_time, pg_postmaster_start_time())))::bigint::text
        FROM pg_settings, pg_stat_archiver WHERE name = 'restore_command'
        """;

    /// <inheritdoc/>
    public async Task<ArchiveUse?> ReadArchiveUseAsync(CancellationToken cancellationToken)
    {
        var row = (await AskAsync(ArchiveState, cancellationToken))[0];
        var canBypass = row switch
        {
            ["true", "on", ..] => true,
            ["true", _, "true", ..] => await ScalarAsync(
                "SELECT has_parameter_privilege('restore_command', 'ALTER SYSTEM')::text",
                cancellationToken
            ) == "true",
            _ => false,
        };
        var period = long.Parse(row[3]!, CultureInfo.InvariantCulture);
        var elapsed = long.Parse(row[4]!, CultureInfo.InvariantCulture);
        return new(
            canBypass,
            TimeSpan.FromSeconds(period),
            TimeSpan.FromSeconds(period == 0 ? 0 : period - (elapsed % period))
        );
    }

    /// <inheritdoc/>
    public async Task BypassArchiveAsync(TimeSpan duration, bool isCandidate, CancellationToken cancellationToken)
    {
        // A probe removes a bypass that has served its purpose, so it comes before the setting is read.
        var snapshot = await ProbeAsync(cancellationToken);
        var facts = await ReadFactsAsync(cancellationToken);
        if (!facts.HasArchive || await ReadArchiveUseAsync(cancellationToken) is not { CanBypass: true })
        {
            return;
        }

        var file = await ScalarAsync(
            "SELECT sourcefile FROM pg_settings WHERE name = 'restore_command'",
            cancellationToken
        );
        var earlier = ArchiveBypass.Parse(facts.RestoreCommand);
        var bypass = new ArchiveBypass(
            WalSet.Parse(snapshot.ExecutedGtidSet).Timeline,
            facts.UnixTime + (long)duration.TotalSeconds,
            earlier?.IsInAutoConf ?? file.EndsWith("/postgresql.auto.conf", StringComparison.Ordinal),
            earlier?.Command ?? facts.RestoreCommand
        );
        await SetAsync("restore_command", bypass.ToSetting(isCandidate), cancellationToken);
    }

    // In a failover, the archive may hold the only copy of the last commits.
    private async Task EndArchiveBypassAsync(ArchiveBypass bypass, CancellationToken cancellationToken)
    {
        try
        {
            await bypass.RemoveAsync(Connection, options.OperationTimeout, cancellationToken);
        }
        catch (PostgresException exception)
        {
            throw Refused(exception);
        }
    }
}
