using System.Data.Common;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Faults;

/// <summary>What is done to one server, and how it is undone.</summary>
internal sealed class ServerHarm(Round round, LabFleet fleet, LabServer server)
{
    private const int Connections = 30;
    private const int Usual = 100;

    // A server whose disk was full tries to write again once a minute, and holds the binary log's lock until then.
    private static readonly TimeSpan DiskRetry = TimeSpan.FromSeconds(65);

    private readonly List<DbConnection> _clients = [];
    private DataCopy? _copy;
    private Task _slowness = Task.CompletedTask;
    private Task _shutdown = Task.CompletedTask;
    private volatile bool _isOver;

    /// <summary>When it struck.</summary>
    public TimeSpan DoneAt { get; private set; }

    /// <summary>Returns when it has struck, with a sentence.</summary>
    public async Task<string> DoAsync(Fault fault)
    {
        BinaryLogEnd? end = null;
        if (
            fault.Kind == FaultKind.OldCopy
            || (fault.Kind == FaultKind.PowerCut && round.Settings.Syncing == Syncing.Nothing)
        )
        {
            _copy = await DataCopy.TakeAsync(server.DataFolder, server.Hang, server.Resume, CancellationToken.None);
        }
        else if (fault.Kind == FaultKind.PowerCut && round.Settings.Syncing == Syncing.NotTheBinaryLog)
        {
            end = BinaryLogEnd.Of(server);
        }
        // Meanwhile clients go on: that is what will be missing.
        if (_copy is not null || end is not null)
        {
            await Task.Delay(fault.StateAgeMilliseconds);
        }
        DoneAt = RunClock.Now;
        switch (fault.Kind)
        {
            case FaultKind.Kill:
                server.Kill();
                return $"{server.Name} is killed";
            case FaultKind.PowerCut or FaultKind.OldCopy:
                server.Kill();
                return $"{server.Name} is killed{(end is null ? "" : $", and {end.CutOff(server)} bytes of its binary log were not on the disk")}{(_copy is null ? "" : $", and will be as it was {fault.StateAgeMilliseconds} ms ago")}";
            case FaultKind.Hang or FaultKind.Pause:
                server.Hang();
                return $"{server.Name} stands still";
            case FaultKind.Slow:
                _slowness = Task.Run(SlowDownAsync);
                return $"{server.Name} gets slow";
            case FaultKind.NoConnections:
                await TakeConnectionsAsync();
                return $"clients hold all connections of {server.Name}";
            case FaultKind.FullDisk:
                fleet.LogDisk!.Fill();
                return "the disk of the first primary's binary log is full";
            case FaultKind.Restart:
                _shutdown = server.StopAsync();
                return $"{server.Name} is shut down";
            default:
                throw new ArgumentOutOfRangeException(nameof(fault), fault.Kind, "It strikes no server.");
        }
    }

    public async Task UndoAsync(Fault fault, Story story)
    {
        switch (fault.Kind)
        {
            case FaultKind.Kill or FaultKind.PowerCut or FaultKind.OldCopy:
                await RestoreCopyAsync();
                await StartAsync(story);
                break;
            case FaultKind.Restart:
                await _shutdown;
                await DriftAsync(fault.Drift);
                await StartAsync(story);
                break;
            case FaultKind.Hang or FaultKind.Pause:
                server.Resume();
                break;
            case FaultKind.Slow:
                _isOver = true;
                await _slowness;
                break;
            case FaultKind.NoConnections:
                foreach (var client in _clients)
                {
                    await client.DisposeAsync();
                }
                if (server is MySqlLabServer)
                {
                    await server.ExecuteAsync($"SET GLOBAL max_connections = {Usual}");
                }
                break;
            case FaultKind.FullDisk:
                fleet.LogDisk!.Free();
                if (round.IsProtected && server is MySqlLabServer { Server.IsRunning: false })
                {
                    // It could not start on its full disk, so whoever frees the space starts it.
                    await StartAsync(story);
                }
                await Waits.ForAsync(IsBinaryLogFreeAsync, DiskRetry);
                break;
        }
    }

    private async Task RestoreCopyAsync()
    {
        // Its agent may have rejoined it meanwhile, and nobody restores the files of a running server.
        if (_copy is not null && server is PostgreSqlLabServer { Node: { IsRunning: true } node })
        {
            await node.StopAsync();
        }

        _copy?.Restore();
    }

    private async Task<bool> IsBinaryLogFreeAsync()
    {
        try
        {
            await server.ExecuteAsync("SHOW BINARY LOGS");
            return true;
        }
        catch (DbException)
        {
            return !server.IsRunning;
        }
    }

    private async Task DriftAsync(Drift drift)
    {
        if (drift == Drift.None)
        {
            return;
        }

        string[] lines =
            drift == Drift.Clone
                ? [$"server-id={fleet.Servers.Last(other => round.SourceOf[other.Index] == 0).Host.Split('.')[^1]}"]
                : ["loose-rpl-semi-sync-slave-enabled=OFF", "loose-rpl-semi-sync-replica-enabled=OFF"];
        await ((MySqlLabServer)server).Server.AddSettingsAsync(lines);
    }

    private async Task StartAsync(Story story)
    {
        try
        {
            await server.StartAsync(
                isWritable: server is MySqlLabServer && server.Index == 0 && round.Settings.FirstPrimaryStartsWritable
            );
        }
        catch (TopologyException exception)
        {
            // As in life: what a crash leaves is not always enough.
            story.Tell($"{server.Name} does not start: {exception.Message}");
        }
    }

    private async Task SlowDownAsync()
    {
        while (!_isOver)
        {
            server.Hang();
            await Task.Delay(180);
            server.Resume();
            await Task.Delay(20);
        }
    }

    private async Task TakeConnectionsAsync()
    {
        if (server is MySqlLabServer)
        {
            await server.ExecuteAsync($"SET GLOBAL max_connections = {Connections}");
        }
        try
        {
            while (_clients.Count < 200)
            {
                var client = server.NewClient(server.Host);
                _clients.Add(client);
                await client.OpenAsync();
            }
        }
        catch (DbException)
        {
            // That was the last one.
        }
    }
}
