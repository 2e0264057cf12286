using System.Globalization;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>
/// Advisory locks, which work on standbys too and belong to one server and one database. The lock of a name is that of its hash: two names that share one
/// only wait for each other. Whoever takes one on behalf of a recovery marks it by a second lock with that one's id, so that it is known whose it is.
/// </content>
internal sealed partial class PostgreSqlSession
{
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(50);

    private (string Uid, long Epoch)? _actsFor;

    /// <inheritdoc/>
    public void ActFor(string uid, long epoch) => _actsFor = (uid, epoch);

    /// <inheritdoc/>
    public async Task<bool> TryLockAsync(string name, TimeSpan wait, CancellationToken cancellationToken)
    {
        var marked = MarkOf(name) is { } mark ? $"pg_try_advisory_lock({mark}) IS NOT NULL" : "true";
        var question = $"SELECT (CASE WHEN pg_try_advisory_lock({HashOf(name)}) THEN {marked} ELSE false END)::text";
        return await UntilAsync(
            async () => await ScalarAsync(question, cancellationToken) is "true" or "t",
            wait,
            LockPause,
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public Task ReleaseLockAsync(string name, CancellationToken cancellationToken) =>
        AskAsync(
            $"SELECT pg_advisory_unlock({HashOf(name)})::text{(MarkOf(name) is { } mark ? $", pg_advisory_unlock({mark})::text" : "")}",
            cancellationToken
        );

    /// <inheritdoc/>
    /// <remarks>Since PostgreSQL 14.</remarks>
    public Task LimitSilenceAsync(TimeSpan silence, CancellationToken cancellationToken) =>
        AskAsync(
            string.Create(
                CultureInfo.InvariantCulture,
                $"SELECT set_config('idle_session_timeout', '{silence.TotalMilliseconds:F0}', false) WHERE current_setting('idle_session_timeout', true) IS NOT NULL"
            ),
            cancellationToken
        );

    /// <inheritdoc/>
    public Task<string> DescribeLockHolderAsync(string name, CancellationToken cancellationToken) =>
        ScalarAsync(
            $"""
            SELECT coalesce(a.usename, '') || coalesce(' from ' || host(a.client_addr), '') || coalesce(' (' || nullif(a.application_name, '') || ')', '')
            FROM pg_locks l JOIN pg_stat_activity a ON a.pid = l.pid WHERE {IsLockOf(HashOf(name))}
            """,
            cancellationToken
        );

    /// <inheritdoc/>
    public async Task<bool> EndLockHoldersAsync(IReadOnlyList<string> names, CancellationToken cancellationToken) =>
        names.Count > 0
        && (
            await AskAsync(
                $"SELECT pg_terminate_backend(l.pid)::text FROM pg_locks l JOIN (VALUES {string.Join(", ", names.Select(name => $"({HashOf(name)})"))}) k(key) ON {IsLockOf("k.key")}",
                cancellationToken
            )
        ).Count > 0;

    private string? MarkOf(string name) => _actsFor is var (uid, epoch) ? HashOf(LockMark.Of(name, uid, epoch)) : null;

    private static string HashOf(string name) => $"hashtextextended({SqlText.Literal(name)}, 0)";

    // The server shows the key in two halves.
    private static string IsLockOf(string key) =>
        $"""
            l.locktype = 'advisory' AND l.granted AND l.objsubid = 1 AND l.pid <> pg_backend_pid()
            AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
            AND l.classid::bigint = ({key} >> 32) & 4294967295 AND l.objid::bigint = {key} & 4294967295
            """;
}
