using System.Globalization;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>Takes the primary role from a server, and gives it back. Every method may be repeated after an interruption.</summary>
internal sealed class PostgreSqlDemotion(
    DatabaseOptions options,
    PostgreSqlServer server,
    LocalSession session,
    TimeProvider time
)
{
    // The checkpointer waits for logical senders to exit and for physical senders to empty their buffers.
    private const string SlowSenders = """
        WITH sender AS (
          SELECT pid, write_lsn, replay_lsn IS NOT NULL AND slot_type IS DISTINCT FROM 'logical' AS is_standby
          FROM pg_stat_replication LEFT JOIN pg_replication_slots ON active_pid = pid WHERE state IS NOT NULL)
        SELECT pid FROM sender
        WHERE NOT is_standby OR (SELECT max(write_lsn) FROM sender WHERE is_standby) - write_lsn > 65536
        ORDER BY is_standby, write_lsn
        """;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan SenderPatience = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan QueryPatience = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CheckpointPatience = TimeSpan.FromMilliseconds(400);

    private string Folder => options.DataFolder;

    /// <summary>Makes the next start a start as a standby.</summary>
    public void Hold(string order)
    {
        KillOrphans();
        if (!StandbyFence.IsOrdinaryStandby(Folder))
        {
            WriteFence(order, stopsPrimary: false);
        }
    }

    /// <summary>Removes the fence of any order, unless the server is running as a standby.</summary>
    public void Unfence()
    {
        var runsAsStandby = server.IsRunning && ControlFile.Read(Folder) is { IsStandby: true };
        if (StandbyFence.Read(Folder) is not null && !runsAsStandby)
        {
            File.Delete(StandbyFence.PathIn(Folder));
        }
    }

    /// <summary>Stops the server immediately, and makes the next start a start as a standby.</summary>
    public async Task FenceAsync(string order, CancellationToken cancellationToken)
    {
        try
        {
            WriteFence(order, stopsPrimary: server.IsRunning && ControlFile.Read(Folder) is { IsInProduction: true });
        }
        finally
        {
            // A full disk must not keep the server running.
            await server.StopHardAsync(cancellationToken);
            KillOrphans();
        }
    }

    /// <summary>Requests a fast shutdown and waits for the shutdown checkpoint, but not for the processes to exit.</summary>
    public async Task<WalEnd> DemoteAsync(ActRequest request, CancellationToken cancellationToken)
    {
        var control = ControlFile.Read(Folder) ?? throw new ActionFailedException("pg_control cannot be read.");
        var identifier = control.SystemIdentifier.ToString(CultureInfo.InvariantCulture);
        if (request.SystemIdentifier.Length > 0 && request.SystemIdentifier != identifier)
        {
            throw new ActionFailedException($"The instance has another system identifier: {identifier}.");
        }
        if (control.IsStandby || StandbyFence.IsOrdinaryStandby(Folder))
        {
            throw new ActionFailedException("The instance is a standby.");
        }

        var postmaster = Postmaster.Read(Folder);
        var senders = postmaster.IsReady ? await FindSlowSendersAsync(postmaster, cancellationToken) : [];
        WriteFence(request.Order, stopsPrimary: true);
        var isSignaled = ProcessTable.Interrupt(postmaster.Process.Pid);
        if (!isSignaled && server.IsRunning)
        {
            File.Delete(StandbyFence.PathIn(Folder));
            throw new ActionFailedException(
                "The agent may not signal the postmaster. Run it as the owner of the instance."
            );
        }

        return await WaitForCheckpointAsync(senders, cancellationToken);
    }

    /// <summary>Removes the fence of an order. A start without standby.signal stays on the same timeline, unlike a promotion.</summary>
    public async Task ResumeAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        var starts = request.Role == Role.Primary;
        if (StandbyFence.Read(Folder) is { } fence && fence.Order == request.Order)
        {
            var isUntouched =
                !fence.StoppedPrimary
                && Postmaster.Read(Folder).IsReady
                && ControlFile.Read(Folder) is { IsInProduction: true };
            if (server.IsRunning && !isUntouched)
            {
                starts = true;
                await LetCheckpointFinishAsync(cancellationToken);
                await server.StopHardAsync(cancellationToken);
            }
            File.Delete(StandbyFence.PathIn(Folder));
        }

        if (starts && File.Exists(StandbyFence.PathIn(Folder)))
        {
            throw new ActionFailedException("The instance is a standby, or another recovery has fenced it.");
        }
        if (starts && !server.IsRunning)
        {
            await server.StartAsync(progress, cancellationToken);
        }
    }

    // A backend outlives a killed postmaster, and could commit after the server's WAL has been counted.
    private void KillOrphans()
    {
        if (!server.IsRunning)
        {
            ProcessTable.KillBackends(Folder);
        }
    }

    private void WriteFence(string order, bool stopsPrimary)
    {
        var wasStopped = StandbyFence.Read(Folder) is { StoppedPrimary: true };
        server.Settings.MarkStandby(new(order, stopsPrimary || wasStopped));
    }

    private async Task<WalEnd> WaitForCheckpointAsync(
        List<(int Pid, long Start)> senders,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        var round = 1;
        while (time.GetElapsedTime(started) < options.ActionTimeout)
        {
            // The process is checked first, because it exits after it has written the file.
            var isRunning = server.IsRunning;
            var control = ControlFile.Read(Folder);
            if (control?.WalEnd is { } end)
            {
                return end;
            }
            if (!isRunning)
            {
                throw new ActionFailedException("The instance stopped without writing a shutdown checkpoint.");
            }
            if (control is { IsInProduction: true } && time.GetElapsedTime(started) > SenderPatience * round)
            {
                round++;
                await TerminateFirstAsync(senders, cancellationToken);
            }
            await Task.Delay(Poll, time, cancellationToken);
        }

        throw new ActionFailedException(
            $"The instance wrote no shutdown checkpoint within {options.ActionTimeout.TotalSeconds:0} s."
        );
    }

    // Senders are terminated one at a time, slowest first, because the candidate's sender may be among them.
    private async Task TerminateFirstAsync(List<(int Pid, long Start)> senders, CancellationToken cancellationToken)
    {
        senders.RemoveAll(sender => !ProcessTable.IsAlive(sender.Pid));
        if (senders is [var (pid, start), ..])
        {
            ProcessTable.Terminate(pid, start);

            // A sender with a full socket blocks again while it reports the first signal to its client.
            await Task.Delay(Poll * 10, time, cancellationToken);
            ProcessTable.Terminate(pid, start);
        }
    }

    private async Task<List<(int Pid, long Start)>> FindSlowSendersAsync(
        Postmaster postmaster,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var sets = await session
                .QueryAsync(postmaster, SlowSenders, cancellationToken)
                .WaitAsync(QueryPatience, time, cancellationToken);
            var pids = (sets ?? [])
                .SelectMany(set => set.Rows)
                .Select(row => int.Parse(row[0], CultureInfo.InvariantCulture));
            return [.. pids.Select(pid => (pid, ProcessTable.Find(pid)?.StartTicks ?? 0))];
        }
        catch (TimeoutException)
        {
            return [];
        }
    }

    // An interrupted checkpoint means crash recovery, which takes time and empties unlogged tables.
    private async Task LetCheckpointFinishAsync(CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (
            ControlFile.Read(Folder) is { IsShuttingDown: true } && time.GetElapsedTime(started) < CheckpointPatience
        )
        {
            await Task.Delay(Poll, time, cancellationToken);
        }
    }
}
