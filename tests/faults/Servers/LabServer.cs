using System.Data.Common;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>One server of a round: what can be done to it, and what it says of itself.</summary>
internal abstract class LabServer(int index, IDatabaseServer server)
{
    public int Index => index;

    public string Name => $"server {index + 1}";

    public string Host => server.Host;

    public int Port => server.Port;

    public string Address => $"{Host}:{Port}";

    /// <summary>It runs, answers and is connected: as far as the lab has done nothing to it.</summary>
    public bool IsWell { get; set; } = true;

    /// <summary>The process is there.</summary>
    public bool IsRunning { get; private set; } = true;

    /// <summary>How often the lab has started it writable, which is no promotion.</summary>
    public int WritableStarts { get; private set; }

    public abstract string DataFolder { get; }

    public void Kill()
    {
        (IsWell, IsRunning) = (false, false);
        server.Kill();
    }

    /// <summary>An orderly shutdown.</summary>
    public async Task StopAsync()
    {
        IsWell = false;
        await ShutDownAsync();
        IsRunning = false;
    }

    public void Hang()
    {
        IsWell = false;
        server.Hang();
    }

    public void Resume()
    {
        server.Resume();
        IsWell = true;
    }

    /// <summary>Starts it on the data that it has.</summary>
    /// <param name="isWritable">Whatever its configuration says.</param>
    public async Task StartAsync(bool isWritable)
    {
        if (isWritable)
        {
            WritableStarts++;
        }
        await LaunchAsync(isWritable);
        (IsWell, IsRunning) = (true, true);
    }

    /// <summary>Counts a killed server as running again if its agent has rejoined it, so that its rows are compared.</summary>
    public async Task NoticeRestartAsync()
    {
        if (IsRunning)
        {
            return;
        }

        try
        {
            await using var connection = await ConnectAsync();
            var (_, source) = await LookAsync(connection);
            IsRunning = source.Length > 0;
            IsWell = IsRunning;
        }
        catch (DbException)
        {
            // It is still down.
        }
    }

    /// <summary>A connection of somebody who may see everything; it does not go over the network.</summary>
    public Task<DbConnection> ConnectAsync(CancellationToken cancellationToken = default) =>
        server.ConnectAsync(cancellationToken);

    /// <summary>A connection of an ordinary client, over the network; not opened yet.</summary>
    /// <param name="host">The address under which the client's side reaches this server.</param>
    public abstract DbConnection NewClient(string host);

    /// <summary>What it says of itself.</summary>
    public abstract Task<Sight> LookAsync(DbConnection connection);

    public async Task ExecuteAsync(string sql)
    {
        await using var connection = await ConnectAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await command.ExecuteNonQueryAsync();
    }

    protected abstract Task LaunchAsync(bool isWritable);

    protected abstract Task ShutDownAsync();

    /// <summary>The first column of a query's first row, as text.</summary>
    protected static async Task<string> ScalarAsync(DbConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return Convert.ToString(await command.ExecuteScalarAsync()) ?? "";
    }
}
