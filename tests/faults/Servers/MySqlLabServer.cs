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

    public override DbConnection NewClient() => Client(Host, Port);

    public override async Task<ServerStatus> LookAsync(DbConnection connection)
    {
        // Newer MariaDB says OFF, all others 0.
        if (await ScalarAsync(connection, "SELECT @@global.read_only") is not ("0" or "OFF"))
        {
            return ServerStatus.ReadOnly;
        }
        if (await ReplicatesAsync(connection))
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

    private async Task<bool> ReplicatesAsync(DbConnection connection)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = IsMariaDb ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS";
        await using var reader = await command.ExecuteReaderAsync();
        return await reader.ReadAsync() && reader[IsMariaDb ? "Slave_IO_Running" : "Replica_IO_Running"] is not "No";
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
