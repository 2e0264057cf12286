using System.Diagnostics;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;
using Npgsql;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>A database of somebody else that receives a table of the first primary by logical replication. It is no standby, and nobody may treat it as one.</summary>
internal sealed class PostgreSqlSubscriber : IDisposable
{
    private static readonly TimeSpan StartedWithin = TimeSpan.FromSeconds(20);
    private readonly Process _process;

    private PostgreSqlSubscriber(Process process) => _process = process;

    /// <summary>Returns when it has subscribed.</summary>
    public static async Task<PostgreSqlSubscriber> StartAsync(PostgreSqlTopology topology, string table)
    {
        var (primary, port) = (topology.Primary, FreePorts.Choose());
        // The servers' account may write there.
        var data = Path.Combine(primary.Folder, "subscriber");
        var log = Path.Combine(topology.Folder, "subscriber.log");
        using (
            var making = await CompanionProcess.StartAsync(
                [
                    Path.Combine(topology.BinFolder, "initdb"),
                    "-D",
                    data,
                    "-U",
                    "postgres",
                    "-A",
                    "trust",
                    "-E",
                    "UTF8",
                    "--no-sync",
                ],
                log
            )
        )
        {
            await making.WaitForExitAsync();
        }
        var process = await CompanionProcess.StartAsync(
            [
                Path.Combine(topology.BinFolder, "postgres"),
                "-D",
                data,
                "-p",
                $"{port}",
                "-k",
                primary.SocketFolder,
                "-c",
                "listen_addresses=127.0.0.1",
                "-c",
                "fsync=off",
                "-c",
                "shared_buffers=8MB",
            ],
            log
        );
        var subscriber = new PostgreSqlSubscriber(process);
        try
        {
            await primary.ExecuteAsync($"CREATE PUBLICATION copies FOR TABLE {table}");
            await using var connection = await ConnectAsync(
                $"Host={primary.SocketFolder};Port={port};Username=postgres;Database=postgres;Pooling=false"
            );
            await ExecuteAsync(
                connection,
                $"CREATE TABLE {table} (id bigint PRIMARY KEY, writer int NOT NULL, note text NOT NULL)"
            );
            await ExecuteAsync(
                connection,
                $"CREATE SUBSCRIPTION copies CONNECTION 'host={primary.Host} port={primary.Port} dbname=postgres user={PostgreSqlAccounts.ManagerUser} password={PostgreSqlAccounts.ManagerPassword}' PUBLICATION copies"
            );
            return subscriber;
        }
        catch
        {
            subscriber.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }
        _process.Dispose();
    }

    private static async Task<NpgsqlConnection> ConnectAsync(string text)
    {
        for (var end = RunClock.Now + StartedWithin; ; await Task.Delay(50))
        {
            var connection = new NpgsqlConnection(text);
            try
            {
                await connection.OpenAsync();
                return connection;
            }
            catch (NpgsqlException) when (RunClock.Now < end)
            {
                await connection.DisposeAsync();
            }
        }
    }

    private static async Task ExecuteAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }
}
