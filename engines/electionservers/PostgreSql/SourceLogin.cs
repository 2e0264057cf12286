using System.Data.Common;
using System.Globalization;
using Npgsql;
using Npgsql.Replication;

namespace Ham4Db.ElectionServers.PostgreSql;

/// <summary>Logs in to a member with the replication account.</summary>
public static class SourceLogin
{
    /// <summary>Whether the term's primary accepts the account, or its donor. Any other member may be behind.</summary>
    public static async Task<bool> WorksAsync(TermRecord record, MemberOptions options) =>
        await WorksAtAsync(record.Rules.Find(record.Primary)!, options)
        || (record.Donor is { } donor && record.Primary == options.Name && await WorksAtAsync(donor, options));

    internal static async Task<PhysicalReplicationConnection> OpenAsync(Link link, MemberOptions options)
    {
        var settings = new NpgsqlConnectionStringBuilder
        {
            Host = link.Host,
            Port = int.Parse(link.Port, CultureInfo.InvariantCulture),
            Username = options.ReplicationUser,
            Password = options.ReplicationPassword,
            ApplicationName = "ham4db-agent",
            SslMode = Enum.TryParse<SslMode>(
                options.LinkOptions.GetValueOrDefault("sslmode")?.Replace("-", ""),
                ignoreCase: true,
                out var mode
            )
                ? mode
                : SslMode.Prefer,
            RootCertificate = options.LinkOptions.GetValueOrDefault("sslrootcert"),
            SslCertificate = options.LinkOptions.GetValueOrDefault("sslcert"),
            SslKey = options.LinkOptions.GetValueOrDefault("sslkey"),
            Timeout = options.TimeoutSeconds,
            CommandTimeout = options.TimeoutSeconds,
            CancellationTimeout = -1,
        };
        var connection = new PhysicalReplicationConnection(settings.ConnectionString);
        try
        {
            await connection.Open();
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    private static async Task<bool> WorksAtAsync(Member member, MemberOptions options)
    {
        try
        {
            await using var connection = await OpenAsync(new(member.Address(), options.Name), options);
            return true;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InvalidAuthorizationSpecification)
        {
            // pg_hba.conf need not let a server replicate from itself.
            return member.Name == options.Name;
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            return false;
        }
    }
}
