using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.OpenGauss;

/// <summary>Reads the settings and accounts on which the protection of an openGauss cluster depends.</summary>
internal sealed class OpenGaussSetup(DatabaseOptions options, LocalSession session, TimeProvider time)
{
    private const string Settings = """
        SELECT name, setting FROM pg_settings WHERE name IN ('synchronous_commit', 'most_available_sync',
          'enable_stream_replication', 'fsync', 'full_page_writes', 'enable_double_write', 'enable_incremental_checkpoint');
        SELECT DISTINCT lower(split_part(setting, '=', 2)) FROM (SELECT unnest(setconfig) AS setting FROM pg_db_role_setting) s
        WHERE lower(setting) LIKE 'synchronous_commit=%' ORDER BY 1
        """;

    // OID 10 is the initial user.
    private const string Administrators = """
        SELECT a.rolname FROM pg_roles a WHERE a.rolcanlogin AND a.oid <> 10 AND (a.rolsuper OR a.rolsystemadmin) ORDER BY 1
        """;

    // The managers ask several times a second, and pg_settings computes about a thousand rows.
    private static readonly TimeSpan SettingsKeptFor = TimeSpan.FromSeconds(2);

    private Reading? _last;

    /// <summary>The settings of a server that answers; null if this process has never shown them.</summary>
    public async Task<CommitSettings?> ReadSettingsAsync(Postmaster postmaster, CancellationToken cancellationToken)
    {
        var known = _last is { } last && last.Pid == postmaster.Process.Pid ? last : null;
        if (known is not null && time.GetElapsedTime(known.At) < SettingsKeptFor)
        {
            return known.Settings;
        }

        if (await TryQueryAsync(postmaster, Settings, cancellationToken) is not [var values, var overrides])
        {
            return known?.Settings;
        }

        var settings = new CommitSettings
        {
            Values = { values.Rows.ToDictionary(row => row[0], row => row[1]) },
            Overrides = { overrides.Rows.Select(row => row[0]) },
        };
        _last = new(postmaster.Process.Pid, time.GetTimestamp(), settings);
        return settings;
    }

    /// <summary>The accounts and the identity of a server; null if they or its settings cannot be read.</summary>
    public async Task<Setup?> InspectAsync(Postmaster postmaster, CancellationToken cancellationToken)
    {
        if (
            await ReadSettingsAsync(postmaster, cancellationToken) is null
            || await TryQueryAsync(postmaster, Administrators, cancellationToken) is not [var administrators]
        )
        {
            return null;
        }

        return new()
        {
            ServesDataFolder = postmaster.Process.Pid > 0 && postmaster.Port == options.Port,
            Account = options.ManagerUser.Length > 0 ? options.ManagerUser : Environment.UserName,
            PrivilegedAccounts = { administrators.Rows.Select(row => row[0]) },
        };
    }

    private async Task<RowSet[]?> TryQueryAsync(
        Postmaster postmaster,
        string statements,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await session.QueryAsync(postmaster, statements, cancellationToken);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private sealed record Reading(int Pid, long At, CommitSettings Settings);
}
