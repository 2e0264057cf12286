using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;
using Ham4Db.ElectionServers.PostgreSql;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>
/// Makes a server a standby of another in the cheapest way that works: as it is, after pg_rewind, or from a base backup.
/// The server keeps its own files, connection settings and slot.
/// </summary>
internal sealed class PostgreSqlRejoin(AgentOptions options, DatabasePrograms programs, TimeProvider time)
{
    private static readonly TimeSpan LoginTimeout = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan LoginPoll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StreamTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StreamPoll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ArchiverPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ArchiverPatienceWhileCommitsWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ArchiverPoll = TimeSpan.FromMilliseconds(20);

    private readonly PostgreSqlServer _server = new(options, programs);
    private readonly RebuildJournal _journal = new(options);
    private readonly KeptFiles _kept = new(options.Database, options.StateFolder);
    private readonly BaseBackup _backup = new(programs, new(options, programs));
    private readonly Rewind _rewind = new(
        programs,
        new(options, programs),
        new(options.Database, options.StateFolder),
        time
    );

    /// <summary>Streams from another source from now on, without a restart.</summary>
    public async Task FollowAsync(ActRequest request, CancellationToken cancellationToken)
    {
        var own = await _server.ReadSettingAsync("primary_conninfo", cancellationToken);
        var connection = StandbySettings.WithoutSecrets(StandbySettings.Connection(options, request, own, ""));
        await _server.SqlAsync(
            $"ALTER SYSTEM SET primary_conninfo = {PostgreSqlServer.Quote(connection)}",
            cancellationToken
        );
        await _server.SqlAsync(
            $"ALTER SYSTEM SET primary_slot_name = {PostgreSqlServer.Quote(request.Slot)}",
            cancellationToken
        );
        await _server.SqlAsync("SELECT pg_reload_conf()", cancellationToken);
    }

    public async Task BuildAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        var configured = _server.Settings.Read().GetValueOrDefault("primary_conninfo", "");
        var source = new RejoinSource(options.Database, programs, request, configured);
        await StopAsync(source, progress, cancellationToken);
        _backup.FinishSwap();
        KeepUnsavedData(request, progress);
        // An export for another order is out of date, unless an unfinished build has kept the server down since.
        if (!_kept.AreSaved && !_journal.HasUnsavedDataFor(request.OperationId))
        {
            _journal.ForgetUnsavedData();
        }
        if (_kept.AreSaved && Directory.Exists(programs.DataFolder))
        {
            // An interrupted build may have left the source's configuration in place, and no standby.signal.
            _server.Settings.MarkStandby();
            _kept.Restore();
        }

        var underElections = PostgreSqlStart.FindOrdinaryLink(options);
        var ownConnection = ReadOwnAsync("primary_conninfo");
        var ownSlot = ReadOwnAsync("primary_slot_name");
        var facts = await source.ReadAsync(progress.Warn, cancellationToken);
        var connection = StandbySettings.Connection(options, request, await ownConnection, facts?.ConnInfo ?? "");
        source = new(options.Database, programs, request, connection);
        var wantedSlot = request.Slot.Length > 0 ? request.Slot : StandbySettings.Slot(options, await ownSlot, facts);
        var (slot, isNewSlot) = await KeepSlotAsync(source, wantedSlot, progress, cancellationToken);
        try
        {
            // The start command depends on files that a rewind or a backup removes.
            var start = _server.HowToStart();
            if (request.Action == Protocol.Action.Install)
            {
                await InstallCopyAsync(facts, connection, progress, cancellationToken);
            }
            else
            {
                await PrepareDataAsync(request.BuildMode, source, facts, connection, progress, cancellationToken);
                KeepUnsavedData(request, progress);
            }
            await _server.EnsureStoppedAsync(cancellationToken);
            DropOwnSlots(kept: facts?.AwaitedSlots?.Where(name => name != wantedSlot) ?? []);
            _server.Settings.Set(
                new Dictionary<string, string?>(StringComparer.Ordinal)
                {
                    ["primary_conninfo"] = connection,
                    ["primary_slot_name"] = slot ?? request.Slot,
                }
            );
            _server.Settings.MarkStandby();
            progress.FolderIsWhole();
            _kept.Forget();
            progress.Say("starting as a standby");
            var starting = StartAsync(request, start, progress, cancellationToken);
            await (underElections is null ? starting : FeedAsync(starting, source, connection, cancellationToken));
            if (request.Rebuild is { FromBackup: true })
            {
                await WaitForLoginAsync(progress, cancellationToken);
            }
            // An elected cluster's member starts inert, and its agent links it afterward.
            if (underElections is null)
            {
                await WaitForStreamAsync(request, cancellationToken);
            }
        }
        catch (Exception e) when (e is not OperationCanceledException && isNewSlot && !_server.IsRunning)
        {
            // Nothing would use the slot, and it would fill the source's disk.
            await source.DropSlotAsync(wantedSlot, cancellationToken);
            throw;
        }

        // After an installation, the manager decides about the old data.
        if (request.Action != Protocol.Action.Install)
        {
            _backup.DeleteOldData();
        }
        _journal.ForgetUnsavedData();

        async Task<string> ReadOwnAsync(string name) =>
            underElections?.GetValueOrDefault(name, "") ?? await _server.ReadSettingAsync(name, cancellationToken);
    }

    // The directory gets a name of its own at once, so that no later attempt deletes it.
    private void KeepUnsavedData(ActRequest request, IActionProgress progress)
    {
        if (request.Action != Protocol.Action.Install && _journal.HasUnsavedData)
        {
            _backup.KeepOldData($"{Guid.NewGuid():N}", progress);
        }
    }

    private async Task InstallCopyAsync(
        SourceFacts? facts,
        string connection,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        _kept.Save();
        progress.FolderIsHalfBuilt();
        await _backup.InstallAsync(StandbySettings.WithoutSecrets(connection), facts, progress, cancellationToken);
        _kept.Restore();
        RestoredBackup.KeepRestoreCommand(programs.DataFolder, _server.Settings, progress);
    }

    private static async Task<(string? Slot, bool IsNew)> KeepSlotAsync(
        RejoinSource source,
        string slot,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (slot.Length == 0)
        {
            return (null, false);
        }

        var result = await source.KeepSlotAsync(slot, cancellationToken);
        if (!result.Succeeded)
        {
            progress.Warn($"The slot '{slot}' cannot be created on the source: {result.Tail}");
            return (null, false);
        }

        return (slot, result.Output.Trim().Length > 0);
    }

    private async Task PrepareDataAsync(
        BuildMode mode,
        RejoinSource source,
        SourceFacts? facts,
        string connection,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        var needsBackup = mode == BuildMode.BuildFull || (mode == BuildMode.BuildAuto && _backup.WasInterrupted);
        if (!needsBackup && CanFollowAsItIs(facts))
        {
            return;
        }

        // A half-built server cannot start, and the failover of a source that has died needs this one.
        if (facts is null)
        {
            await source.EnsureReadyAsync(cancellationToken);
        }

        if (!needsBackup && _journal.HasUnsavedData)
        {
            progress.Warn(
                "Taking a base backup, because the export is incomplete and pg_rewind would overwrite the data. 'ham4db rejoin --discard --force' allows that."
            );
            needsBackup = true;
        }

        var restoreCommand = await _server.ReadSettingAsync("restore_command", cancellationToken);
        _kept.Save();
        progress.FolderIsHalfBuilt();
        _kept.MakeWritable();
        var problem = needsBackup
            ? null
            : await _rewind.RunAsync(source, facts, restoreCommand.Length > 0, progress, cancellationToken);
        _kept.Restore();
        if (problem is not null)
        {
            if (mode == BuildMode.BuildIncremental)
            {
                throw new ActionFailedException(problem);
            }
            progress.Warn($"Taking a base backup. {problem}");
        }
        if (needsBackup || problem is not null)
        {
            await _backup.TakeAsync(StandbySettings.WithoutSecrets(connection), facts, progress, cancellationToken);
            _kept.Restore();
        }
    }

    // A copy accepts connections only after it has replayed the WAL that was written while it was taken.
    private async Task StartAsync(
        ActRequest request,
        (string Program, IReadOnlyList<string> Arguments) command,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        var isCopy = request.Action == Protocol.Action.Install;
        try
        {
            await _server.StartAsync(command, progress, cancellationToken);
        }
        catch (ActionFailedException) when (isCopy && _server.IsRunning)
        {
            // pg_ctl has stopped waiting. A service manager does that too, but reports no failure.
        }

        var started = time.GetTimestamp();
        while (
            isCopy
            && Postmaster.Read(programs.DataFolder) is { Process.Alive: true, IsStarting: true }
            && time.GetElapsedTime(started) < options.Database.BuildTimeout
        )
        {
            progress.Say("replaying WAL");
            await Task.Delay(StreamPoll, time, cancellationToken);
        }
    }

    // An inert server has no source, but a rewound one accepts connections only after it has streamed the rest of its WAL.
    private async Task FeedAsync(
        Task starting,
        RejoinSource source,
        string connection,
        CancellationToken cancellationToken
    )
    {
        var settings = new TermSettings(PostgreSqlStart.FolderOf(options));
        var (fed, checkedAt) = (0, time.GetTimestamp());
        while (true)
        {
            var hasEnded = starting.IsCompleted;
            var server = Postmaster.Read(programs.DataFolder);
            var isStarting = server is { Process.Alive: true, IsStarting: true };
            if (hasEnded && !isStarting)
            {
                // The start command may have stopped waiting before the server was ready.
                await (server.IsReady && _server.IsRunning ? Task.WhenAny(starting) : starting);
                return;
            }

            if (isStarting && server.Process.Pid != fed)
            {
                fed = server.Process.Pid;
                settings.LetFetch(fed, connection);
                await programs.TryAsync(
                    "pg_ctl",
                    ["reload", "-D", programs.DataFolder, "-s"],
                    options.Database.ActionTimeout,
                    cancellationToken
                );
            }

            if (hasEnded && time.GetElapsedTime(checkedAt) > StreamTimeout)
            {
                checkedAt = time.GetTimestamp();
                await source.EnsureReadyAsync(cancellationToken);
            }

            await Task.Delay(StreamPoll, time, cancellationToken);
        }
    }

    private bool CanFollowAsItIs(SourceFacts? facts) =>
        ControlFile.Read(programs.DataFolder) is { WalEnd.Position: var end } control
        && facts?.ForkFrom(control) == end
        && !facts.HasRemoved(end);

    // A primary's slots would retain WAL forever on a standby, and a logical one blocks the synchronization of its namesake.
    // A standby that has not reached the source yet, such as a delayed one, needs its slot here if the roles are switched
    // back. The manager drops that slot when the standby streams.
    private void DropOwnSlots(IEnumerable<string> kept)
    {
        if (ControlFile.Read(programs.DataFolder) is not { IsShutDown: true })
        {
            return;
        }

        var slots = Directory.GetDirectories(Path.Combine(programs.DataFolder, "pg_replslot"));

        // A manager has marked the slots of backup tools, and turns them into copies with the same position.
        const string Marker = "ham4db_kept_";
        var marked = slots
            .Select(path => Path.GetFileName(path))
            .Where(name => name.StartsWith(Marker, StringComparison.Ordinal))
            .SelectMany(name => new[] { name, name[Marker.Length..] });
        foreach (var slot in slots.ExceptBy(kept.Concat(marked), path => Path.GetFileName(path)))
        {
            // This is how PostgreSQL drops a slot atomically. It deletes the directory when it starts.
            Directory.Move(slot, slot + ".tmp");
        }
    }

    private async Task StopAsync(RejoinSource source, IActionProgress progress, CancellationToken cancellationToken)
    {
        progress.Say("stopping the database");
        if (ControlFile.Read(programs.DataFolder) is { IsShutDown: true })
        {
            await WaitForArchiverAsync(source, progress, cancellationToken);
            await _server.StopHardAsync(cancellationToken);
        }
        else
        {
            await _server.StopAsync(StopMode.StopFast, progress, cancellationToken);
        }

        if (CountUnarchived() is > 0 and var count)
        {
            progress.Warn(
                $"{count} WAL files were not archived. Take a new backup of the primary for point-in-time recovery."
            );
        }
    }

    // No other server archives these files, so the archiver may go on while it makes progress and no commit waits.
    private async Task WaitForArchiverAsync(
        RejoinSource source,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        var left = CountUnarchived();
        if (left == 0 || !_server.IsRunning)
        {
            return;
        }

        progress.Say("waiting for the archiver");
        var facts = await source.ReadAsync(progress.Warn, cancellationToken);
        var commitsWait = facts is { CommitsWait: true };
        var patience = commitsWait ? ArchiverPatienceWhileCommitsWait : ArchiverPatience;
        var since = time.GetTimestamp();
        while (left > 0 && _server.IsRunning && time.GetElapsedTime(since) < patience)
        {
            await Task.Delay(ArchiverPoll, time, cancellationToken);
            var before = left;
            left = CountUnarchived();
            if (left < before && !commitsWait)
            {
                since = time.GetTimestamp();
            }
        }
    }

    private int CountUnarchived()
    {
        var status = Path.Combine(programs.DataFolder, "pg_wal", "archive_status");
        return Directory.Exists(status) ? Directory.EnumerateFiles(status, "*.ready").Count() : 0;
    }

    // A backup from before a password rotation has the agent's account only when it has replayed the rotation.
    private async Task WaitForLoginAsync(IActionProgress progress, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            try
            {
                await _server.SqlAsync("SELECT 1", cancellationToken);
                return;
            }
            catch (ActionFailedException) when (_server.IsRunning && time.GetElapsedTime(start) < LoginTimeout)
            {
                progress.Say("replaying WAL until the agent can log in");
                await Task.Delay(LoginPoll, time, cancellationToken);
            }
        }
    }

    // A delayed standby starts no receiver until it has replayed the WAL of its backup.
    private async Task<bool> AwaitsDelayAsync(CancellationToken cancellationToken) =>
        await _server.SqlAsync(
            "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'RecoveryApplyDelay'",
            cancellationToken
        ) == "1";

    // A receiver reports "streaming" for a moment even if the source then refuses it, so it must be seen twice.
    private async Task WaitForStreamAsync(ActRequest request, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var previous = "";
        var replayed = "";
        while (time.GetElapsedTime(start) < StreamTimeout)
        {
            var receiver = await _server.SqlAsync(
                "SELECT CASE WHEN pg_is_in_recovery() THEN (SELECT pid::text FROM pg_stat_wal_receiver WHERE status = 'streaming') ELSE 'primary' END",
                cancellationToken
            );
            if (receiver == "primary")
            {
                await _server.StopHardAsync(cancellationToken);
                _server.Settings.MarkStandby();
                throw new ActionFailedException(
                    $"The server left recovery after it was started as a standby, and was stopped; see {options.Database.LogFile}."
                );
            }
            if (receiver.Length > 0 && receiver == previous)
            {
                return;
            }
            if (request.Action == Protocol.Action.Install && await AwaitsDelayAsync(cancellationToken))
            {
                return;
            }

            // A restored backup connects only at the end of the archive.
            if (request.Rebuild is { FromBackup: true } && receiver.Length == 0)
            {
                var position = await _server.SqlAsync("SELECT pg_last_wal_replay_lsn()", cancellationToken);
                start = position == replayed ? start : time.GetTimestamp();
                replayed = position;
            }
            previous = receiver;
            await Task.Delay(StreamPoll, time, cancellationToken);
        }

        throw new ActionFailedException(
            $"The standby was started, but does not stream from {request.SourceHost}:{request.SourcePort}; see {options.Database.LogFile}."
        );
    }
}
