using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>Semi-synchronous replication and replication credentials.</content>
internal sealed partial class MySqlSession
{
    /// <inheritdoc/>
    public async Task SetSemiSyncSourceAsync(bool enabled, CancellationToken cancellationToken)
    {
        await SwitchAsync(SemiSyncSwitch.Source, enabled, cancellationToken);
        memory.FactsVersion++;
    }

    /// <inheritdoc/>
    public async Task SetSemiSyncWaitCountAsync(int count, CancellationToken cancellationToken)
    {
        var known = await RunAsync(
            "reading semi-synchronous settings",
            $"SHOW GLOBAL VARIABLES WHERE Variable_name IN ({string.Join(", ", SemiSyncSwitch.WaitCount.Select(SqlText.Quote))})",
            cancellationToken
        );
        for (var row = 0; row < known.Tables[0].Count; row++)
        {
            if (
                Array.Find(SemiSyncSwitch.WaitCount, name =>
                    name.Equals(known.Tables[0].At(row, 0), StringComparison.OrdinalIgnoreCase)
                )
                    is { } name
                && known.Tables[0].At(row, 1) != $"{count}"
            )
            {
                await RunAsync(
                    "setting how many replicas commits wait for",
                    $"SET GLOBAL {name} = {count}",
                    cancellationToken
                );
            }
        }
    }

    /// <inheritdoc/>
    public async Task SetSemiSyncSafetyAsync(SemiSyncSafety safety, CancellationToken cancellationToken)
    {
        var switches = await SemiSyncSwitch.ReadAsync(
            connection,
            SemiSyncSwitch.Source,
            options.OperationTimeout,
            cancellationToken
        );
        foreach (var (name, _) in switches)
        {
            var prefix = name[..name.LastIndexOf('_')];
            var waitPoint = safety.IsLossless ? $", GLOBAL {prefix}_wait_point = 'AFTER_SYNC'" : "";
            await RunAsync(
                "setting the semi-synchronous timeout",
                FormattableString.Invariant($"SET GLOBAL {prefix}_timeout = {safety.TimeoutMilliseconds}{waitPoint}"),
                cancellationToken
            );
        }
    }

    /// <inheritdoc/>
    public Task SetSemiSyncReplicaAsync(bool enabled, CancellationToken cancellationToken) =>
        SwitchAsync(SemiSyncSwitch.Replica, enabled, cancellationToken);

    /// <inheritdoc/>
    public async Task<ReplicationCredentials?> ReadReplicationCredentialsAsync(CancellationToken cancellationToken)
    {
        var query = options.ReplicationCredentialsQuery.Trim().TrimEnd(';');
        if (query.Length > 0)
        {
            return await ReadCredentialsAsync(query, cancellationToken);
        }
        // Another channel's account belongs to a server outside the cluster.
        if (Dialect.IsMariaDb || await ReadChannelAsync(cancellationToken) is not { } channel)
        {
            return null;
        }

        var ofChannel = Dialect.ForChannel.Length == 0 ? "" : $" AND Channel_name = {SqlText.Quote(channel.Channel)}";
        return await ReadCredentialsAsync(
            $"SELECT User_name, User_password FROM mysql.slave_master_info WHERE User_name <> ''{ofChannel} LIMIT 1",
            cancellationToken
        );
    }

    private async Task<ReplicationCredentials?> ReadCredentialsAsync(string query, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await RunAsync("reading replication credentials", query, cancellationToken);
            return answer.Tables is [{ Count: > 0 } table, ..] && table.At(0, 0) is { Length: > 0 } name
                ? new(name, table.At(0, 1) ?? "", Tls(table))
                : null;
        }
        catch (InstanceOperationException)
        {
            return null;
        }
    }

    /// <summary>The third to fifth column, where there are any: authority, certificate and key.</summary>
    private static ReplicationTls? Tls(ResultTable table)
    {
        var tls = new ReplicationTls
        {
            CaFile = table.FindAt(0, 2) ?? "",
            CertificateFile = table.FindAt(0, 3) ?? "",
            KeyFile = table.FindAt(0, 4) ?? "",
        };
        return tls == new ReplicationTls() ? null : tls;
    }

    private async Task SwitchAsync(string[] names, bool enabled, CancellationToken cancellationToken)
    {
        try
        {
            foreach (
                var (name, isOn) in await SemiSyncSwitch.ReadAsync(
                    connection,
                    names,
                    options.OperationTimeout,
                    cancellationToken
                )
            )
            {
                if (isOn != enabled)
                {
                    await connection.ExecuteAsync(
                        $"SET GLOBAL {name} = {(enabled ? "ON" : "OFF")}",
                        options.OperationTimeout,
                        cancellationToken
                    );
                }
            }
        }
        catch (MySqlException exception)
        {
            throw Refused("switching semi-synchronous replication", exception);
        }
    }
}
