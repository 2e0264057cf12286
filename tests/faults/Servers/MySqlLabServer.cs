using System.Data.Common;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>One of MariaDB or MySQL.</summary>
internal sealed class MySqlLabServer(int index, DatabaseServer server) : LabServer(index, server)
{
    private static readonly Func<string, int, DbConnection> Client = new WriterOptions().Connection;

    public DatabaseServer Server { get; } = server;

    public override string DataFolder => Path.Combine(Path.GetDirectoryName(Server.SocketPath)!, "data");

    private bool IsMariaDb => Server.Flavor == ServerFlavor.MariaDb;

    public override DbConnection NewClient(string host) => Client(host, Port);

    public override async Task<Sight> LookAsync(DbConnection connection)
    {
        var (receiver, source) = await ReadReceiverAsync(connection);
        var status = await ReadStatusAsync(connection, replicates: receiver != "No");
        return new Sight(status, receiver == "Yes" ? source : "");
    }

    /// <summary>Makes it a read-only replica of another server, as an operator does with SQL.</summary>
    public Task FollowAsync(LabServer source, string user, string password) =>
        ExecuteAsync(
            IsMariaDb
                ? $"""
                SET GLOBAL read_only=ON; STOP SLAVE; SET GLOBAL rpl_semi_sync_master_enabled=OFF;
                SET GLOBAL gtid_slave_pos=@@gtid_binlog_pos;
                CHANGE MASTER TO MASTER_HOST='{source.Host}', MASTER_PORT={source.Port}, MASTER_USER='{user}',
                  MASTER_PASSWORD='{password}', MASTER_CONNECT_RETRY=1, MASTER_USE_GTID=slave_pos;
                START SLAVE
                """
                : $"""
                SET GLOBAL super_read_only=ON; STOP REPLICA; SET GLOBAL rpl_semi_sync_source_enabled=OFF;
                CHANGE REPLICATION SOURCE TO SOURCE_HOST='{source.Host}', SOURCE_PORT={source.Port}, SOURCE_USER='{user}',
                  SOURCE_PASSWORD='{password}', SOURCE_CONNECT_RETRY=1, SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1;
                START REPLICA
                """
        );

    /// <summary>Makes it a writable primary, as an operator does with SQL.</summary>
    public Task MakePrimaryAsync(bool isSemiSync) =>
        ExecuteAsync(
            IsMariaDb
                ? $"STOP SLAVE; RESET SLAVE ALL; SET GLOBAL rpl_semi_sync_master_enabled={isSemiSync}; SET GLOBAL read_only=OFF"
                : $"STOP REPLICA; RESET REPLICA ALL; SET GLOBAL rpl_semi_sync_source_enabled={isSemiSync}; SET GLOBAL read_only=OFF"
        );

    /// <summary>Leaves it with a replication password that its source refuses.</summary>
    public Task SpoilPasswordAsync() =>
        ExecuteAsync(
            IsMariaDb
                ? "STOP SLAVE; CHANGE MASTER TO MASTER_PASSWORD='outdated'; START SLAVE"
                : "STOP REPLICA IO_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_PASSWORD='outdated'; START REPLICA IO_THREAD"
        );

    /// <summary>Whether the replica side of semi-synchronous replication is on.</summary>
    public async Task<bool> AcknowledgesAsync()
    {
        await using var connection = await ConnectAsync();
        var settings = await ReadPairsAsync(connection, "SHOW GLOBAL VARIABLES LIKE 'rpl_semi_sync%enabled'");
        return settings.GetValueOrDefault($"rpl_semi_sync_{(IsMariaDb ? "slave" : "replica")}_enabled") == "ON";
    }

    /// <summary>Runs a statement as root although the server is read-only.</summary>
    public Task WriteLocallyAsync(string sql) =>
        ExecuteAsync(IsMariaDb ? sql : $"SET GLOBAL super_read_only=OFF; {sql}; SET GLOBAL super_read_only=ON");

    private async Task<ServerStatus> ReadStatusAsync(DbConnection connection, bool replicates)
    {
        // Newer MariaDB says OFF, all others 0.
        if (await ScalarAsync(connection, "SELECT @@global.read_only") is not ("0" or "OFF"))
        {
            return ServerStatus.ReadOnly;
        }
        if (replicates)
        {
            return ServerStatus.WritableReplica;
        }
        var status = await ReadPairsAsync(connection, "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync%'");
        var source = IsMariaDb ? "Rpl_semi_sync_master" : "Rpl_semi_sync_source";
        return
            status.GetValueOrDefault($"{source}_status") == "ON" && status.GetValueOrDefault($"{source}_clients") == "0"
            ? ServerStatus.Waiting
            : ServerStatus.Primary;
    }

    protected override Task LaunchAsync(bool isWritable) => Server.RestartAsync(readOnly: !isWritable);

    protected override Task ShutDownAsync() => Server.StopAsync();

    private async Task<(string Running, string Source)> ReadReceiverAsync(DbConnection connection)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = IsMariaDb ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS";
        await using var reader = await command.ExecuteReaderAsync();
        if (!await reader.ReadAsync())
        {
            return ("No", "");
        }
        return (
            (string)reader[IsMariaDb ? "Slave_IO_Running" : "Replica_IO_Running"],
            (string)reader[IsMariaDb ? "Master_Host" : "Source_Host"]
        );
    }

    private static async Task<Dictionary<string, string>> ReadPairsAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync();
        var pairs = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        while (await reader.ReadAsync())
        {
            pairs[reader.GetString(0)] = reader.GetString(1);
        }
        return pairs;
    }
}
