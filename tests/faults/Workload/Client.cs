using System.Data.Common;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Workload;

/// <summary>One connection. After any error it looks for somebody who takes writes and tries again with a new number, so that "acknowledged" is exact.</summary>
internal sealed class Client(Clients all, LabFleet fleet, ClientProfile profile)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(60);
    private DbConnection? _connection;
    private int _server;

    public async Task WriteAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var hasWritten = !all.IsHeld && await TryWriteAsync();
            var pause = hasWritten || profile.Roams ? profile.Pause : RetryPause;
            await Task.Delay(pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Drop(_connection);
    }

    private async Task<bool> TryWriteAsync()
    {
        try
        {
            _connection ??= await ConnectAsync();
            await InsertAsync(_connection);
        }
        // Whatever it was, a client can only try again, and the next server may be the right one.
        catch (Exception)
        {
            MoveOn();
            return false;
        }
        if (profile.Roams)
        {
            MoveOn();
        }
        return true;
    }

    private void MoveOn()
    {
        Drop(_connection);
        _connection = null;
        _server = (_server + 1) % fleet.Servers.Count;
    }

    private string Transaction(string table, long id)
    {
        var insert =
            $"INSERT INTO {fleet.Schema}{table} (id, writer, note) VALUES ({id}, {profile.Side}, 'by server {_server + 1}')";
        if (profile.IsLarge)
        {
            var rows = Enumerable.Range(0, 500).Select(row => $"({(id * 500) + row}, REPEAT(MD5('{row}'), 56))");
            insert = $"INSERT INTO {fleet.Schema}{LabFleet.BulkTable} VALUES {string.Join(',', rows)}; {insert}";
        }
        if (profile.AsksForReadWrite)
        {
            return $"START TRANSACTION READ WRITE; {insert}; COMMIT";
        }
        return profile.IsLarge ? $"BEGIN; {insert}; COMMIT" : insert;
    }

    private async Task<DbConnection> ConnectAsync()
    {
        var connection = fleet.Servers[_server].NewClient(Addresses.From(profile.Side, fleet.Servers[_server].Host));
        try
        {
            // A hung server accepts connections and never greets.
            await connection.OpenAsync().WaitAsync(Patience / 2);
            return connection;
        }
        catch
        {
            Drop(connection);
            throw;
        }
    }

    private async Task InsertAsync(DbConnection connection)
    {
        var (id, server, sentAt) = (all.NextId(), fleet.Servers[_server].Host, RunClock.Now);
        var table = LabFleet.Tables[id % 4 == 0 ? 1 : 0];
        var insert = ExecuteAsync(connection, Transaction(table, id));
        try
        {
            await insert.WaitAsync(Patience);
        }
        catch (TimeoutException)
        {
            _connection = null;
            _ = RecordLateAsync(insert, connection, () => new Acknowledged(id, table, server, sentAt, RunClock.Now));
            throw;
        }

        all.Record(new Acknowledged(id, table, server, sentAt, RunClock.Now));
    }

    // A server that wakes up may still say that it has it.
    private async Task RecordLateAsync(Task insert, DbConnection connection, Func<Acknowledged> row)
    {
        try
        {
            await insert;
            all.Record(row());
        }
        catch (Exception)
        {
            // Nobody knows whether it is stored, and nobody was told so.
        }

        Drop(connection);
    }

    private static async Task ExecuteAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await command.ExecuteNonQueryAsync(CancellationToken.None);
    }

    // Not waited for: a server that hangs would keep us.
    private static void Drop(DbConnection? connection) => _ = connection?.DisposeAsync().AsTask();
}
