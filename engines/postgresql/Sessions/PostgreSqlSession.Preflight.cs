using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>Checks that a server can change its role or its source.</content>
internal sealed partial class PostgreSqlSession
{
    private const string LoadTime = "SELECT extract(epoch FROM pg_conf_load_time())::text";

    private static readonly TimeSpan ReloadPatience = TimeSpan.FromSeconds(3);

    /// <inheritdoc/>
    public async Task<StreamingSetup?> ReadStreamingSetupAsync(CancellationToken cancellationToken)
    {
        // The preflight's own test logins hold a sender for a moment.
        const string Setup = """
            SELECT current_setting('primary_slot_name'), (current_setting('recovery_min_apply_delay') <> '0')::text,
              (current_setting('synchronous_standby_names') ~* '^ *ANY ')::text,
              (current_setting('max_wal_senders')::int - (SELECT count(*) FROM pg_stat_replication
                WHERE state <> 'startup' OR application_name NOT IN ('', 'ham4db', 'ham4db-agent')))::text,
              (current_setting('max_replication_slots')::int - count(*))::text,
              string_agg(slot_name, ',') FILTER (WHERE slot_type = 'physical' AND NOT active),
              string_agg(slot_name, ',') FILTER (WHERE slot_type <> 'physical' OR active)
            FROM pg_replication_slots
            """;
        var row = (await AskAsync(Setup, cancellationToken))[0];
        return new(
            SlotName: row[0]!,
            HasDelay: row[1] == "true",
            UsesQuorum: row[2] == "true",
            FreeSenders: int.Parse(row[3]!, CultureInfo.InvariantCulture),
            FreeSlots: int.Parse(row[4]!, CultureInfo.InvariantCulture),
            IdleSlots: row[5]?.Split(',') ?? [],
            TakenSlots: row[6]?.Split(',') ?? []
        );
    }

    /// <inheritdoc/>
    public async Task<string?> FindReloadProblemAsync(CancellationToken cancellationToken)
    {
        const string MayRead = "SELECT has_function_privilege('pg_show_all_file_settings()', 'EXECUTE')::text";

        // An invalid value affects only its own setting. A syntax error or an unknown name keeps all from being applied.
        const string FatalError = """
            SELECT min(error || coalesce(' in ' || sourcefile || ', line ' || sourceline, ''))
            FROM pg_show_all_file_settings() HAVING NOT bool_or(applied)
            """;
        var mayRead = await ScalarAsync(MayRead, cancellationToken) == "true";
        var error = mayRead ? await ScalarAsync(FatalError, cancellationToken) : "";
        return error.Length > 0 ? $"{key} cannot reload its configuration: {FailureClassifier.Clean(error)}." : null;
    }

    /// <inheritdoc/>
    /// <remarks>The load time advances only if the files were applied, and reading it needs no privilege.</remarks>
    public async Task ProveReloadAsync(CancellationToken cancellationToken)
    {
        var before = await ScalarAsync(LoadTime, cancellationToken);
        await AskAsync("SELECT pg_reload_conf()::text", cancellationToken);
        var isApplied = await UntilAsync(
            async () => await ScalarAsync(LoadTime, cancellationToken) != before,
            ReloadPatience,
            Pause,
            cancellationToken
        );
        if (!isApplied)
        {
            throw new InstanceOperationException(
                $"{key} did not reload its configuration within {ReloadPatience.TotalSeconds:F0} s. Check its server log for an error in a configuration file."
            );
        }
    }
}
