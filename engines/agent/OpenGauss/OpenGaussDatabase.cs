using System.Diagnostics;
using System.Globalization;
using Grpc.Core;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.OpenGauss;

/// <summary>An openGauss instance by gs_ctl, gs_guc, gsql and, for the cluster, gs_om and cm_ctl.</summary>
internal sealed class OpenGaussDatabase(
    AgentOptions options,
    DatabasePrograms programs,
    LocalSession session,
    OpenGaussStart start,
    TimeProvider time
) : IDatabase
{
    private const string Writable = "default_transaction_read_only=off";

    private static readonly TimeSpan RolePause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan ControlKeptFor = TimeSpan.FromSeconds(10);

    private readonly ManagerDetector _manager = new(options.Database, programs, time);
    private readonly OpenGaussLook _look = new(options.Database, programs, session);
    private readonly OpenGaussSetup _setup = new(options.Database, session, time);
    private Protocol.Channel? _lastSource;
    private string _systemIdentifier = "";
    private (string Role, long At, ControlData Data)? _control;

    public bool CanDemote => false;

    public bool CanFence => true;

    private ConnectionLock Connections => new(programs, _look, session);

    public async Task<Instance> DescribeAsync(bool members, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        var postmaster = Postmaster.Read(programs.DataFolder);
        var instance = InstanceDescription.Begin(options, postmaster, Engine.Opengauss, time);
        var look = _look.QueryAsync(postmaster, withFacts: true, cancellationToken);
        var manager = _manager.FindAsync(cancellationToken);
        var cluster = members ? ClusterAsync(cancellationToken) : Task.FromResult<ClusterReport?>(null);
        var (report, facts, lateFrom) = await look;
        if (lateFrom is not null)
        {
            instance.Notes.Add(
                $"{lateFrom} did not respond within {options.Database.QueryTimeout.TotalSeconds:0.#} s."
            );
        }
        if (report.Outcome == GsCtlOutcome.NotRunning)
        {
            instance.Process = Postmaster.Read(programs.DataFolder).Process;
        }
        SetState(instance, report);
        if (
            instance
            is { Answers: true, Role: Role.Primary }
                or { Receiver: not null, State: State.Normal or State.Catchup }
        )
        {
            _lastSource = instance.Receiver?.Channel;
        }
        instance.LastSource = _lastSource;
        SetControlData(instance, await ControlAsync(instance, cancellationToken));
        SetFacts(instance, facts);
        await SetReceivedAsync(instance, facts?[5], cancellationToken);
        instance.CommitSettings = instance.Answers
            ? await _setup.ReadSettingsAsync(postmaster, cancellationToken)
            : null;
        instance.CanSetConnectionMode = true;
        if (instance is { Answers: true, Role: Role.Standby or Role.CascadeStandby or Role.MainStandby })
        {
            instance.ConnectionMode = await Connections.ReadAsync(cancellationToken);
        }
        instance.Manager = await manager;
        if (await cluster is { } known)
        {
            instance.ClusterState = known.State;
            instance.Members.AddRange(known.Members);
            instance.Notes.AddRange(known.Notes);
        }

        (instance.Version, instance.Dialect, instance.LoginProblem) = (
            _look.Dialect.Release,
            _look.Dialect.Name,
            session.LoginProblem
        );
        instance.CollectionMs = (uint)watch.ElapsedMilliseconds;
        return instance;
    }

    public async Task<DataIdentity> IdentifyAsync(CancellationToken cancellationToken)
    {
        var control = await programs.QueryAsync("pg_controldata", [programs.DataFolder], cancellationToken);
        var postmaster = Postmaster.Read(programs.DataFolder);
        var port = postmaster.Process.Alive ? postmaster.Port : ReadConfiguredPort();
        return new(ControlData.Parse(control.Output).SystemIdentifier, port, null);
    }

    public Task<Setup?> InspectSetupAsync(CancellationToken cancellationToken) =>
        _setup.InspectAsync(Postmaster.Read(programs.DataFolder), cancellationToken);

    public Refusal? Check(ActRequest request)
    {
        if (request.Action is Action.Demote or Action.Hold or Action.Resume)
        {
            return new(StatusCode.Unimplemented, $"openGauss has no action {request.Action}; use Switchover or Fence.");
        }
        if (request.Action == Action.SetConnectionMode)
        {
            return ConnectionLock.Check(request);
        }
        if (request.Action == Action.Follow)
        {
            return new(
                StatusCode.Unimplemented,
                "openGauss finds its source by replconninfo; set that, or build with the role that it should have."
            );
        }
        if (
            request.Action is Action.SetRole
            && request.Role is not (Role.Primary or Role.Standby or Role.CascadeStandby or Role.Pending)
        )
        {
            return new(
                StatusCode.InvalidArgument,
                $"'role' of {request.Action} must be ROLE_PRIMARY, ROLE_STANDBY, ROLE_CASCADE_STANDBY or ROLE_PENDING, not '{request.Role}'."
            );
        }
        if (
            request.Action is Action.Start
            && request.Role is not (Role.Unknown or Role.Primary or Role.Standby or Role.CascadeStandby or Role.Pending)
        )
        {
            return new(StatusCode.InvalidArgument, $"'role' of {request.Action} cannot be '{request.Role}'.");
        }
        if (request.Action is Action.Build && request.Role is not (Role.Unknown or Role.Standby or Role.CascadeStandby))
        {
            return new(
                StatusCode.InvalidArgument,
                $"'role' of {request.Action} must be ROLE_STANDBY or ROLE_CASCADE_STANDBY, not '{request.Role}'."
            );
        }
        return request.Action is Action.Build && request.SourceHost.Length > 0
            ? new(
                StatusCode.InvalidArgument,
                "'source_host' has no meaning for openGauss, which builds from the primary or standby that its replconninfo leads to."
            )
            : null;
    }

    public async Task ActAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        var folder = programs.DataFolder;
        switch (request.Action)
        {
            case Action.Start:
                await StartAsync(request.Role, progress, cancellationToken);
                break;
            case Action.Stop:
                await StopAsync(request.StopMode, progress, cancellationToken);
                break;
            case Action.Restart when start.Record is not null:
                await StopAsync(StopMode.StopFast, progress, cancellationToken);
                await StartAsync(Role.Standby, progress, cancellationToken);
                break;
            case Action.Restart:
                // Without a role it takes that of postmaster.opts, which a switchover may have left behind.
                await programs.DoAsync(
                    "gs_ctl",
                    ["restart", "-D", folder, .. ModeOf((await RoleAsync(cancellationToken)).Role)],
                    progress,
                    cancellationToken
                );
                break;
            case Action.SetRole:
                await StopAsync(StopMode.StopFast, progress, cancellationToken);
                await StartAsync(request.Role, progress, cancellationToken);
                break;
            case Action.Failover or Action.Switchover:
                await SwitchOverAsync(
                    request.Action == Action.Failover ? "failover" : "switchover",
                    progress,
                    cancellationToken
                );
                await ReleaseAfterPromotionAsync(progress, cancellationToken);
                break;
            case Action.SetConnectionMode:
                await Connections.SetAsync(request, cancellationToken);
                break;
            case Action.Build:
                await BuildAsync(request, progress, cancellationToken);
                break;
            case Action.SetSynchronousStandbys:
                await ReloadAsync($"synchronous_standby_names='{request.Value}'", cancellationToken);
                break;
            case Action.SetReadOnly:
                await ReloadAsync("default_transaction_read_only=on", cancellationToken);
                break;
            case Action.SetWritable:
                await AllowWritesAsync(cancellationToken);
                break;
            case Action.Checkpoint:
                await programs.DoAsync(
                    "gsql",
                    _look.SqlArguments(Postmaster.Read(folder), "CHECKPOINT"),
                    progress,
                    cancellationToken
                );
                break;
            default:
                throw new ActionFailedException($"openGauss has no action {request.Action}.");
        }
    }

    public Task<LogPart?> ReadLogAsync(uint timeline, ulong from, CancellationToken cancellationToken) =>
        Task.FromResult<LogPart?>(null);

    public Task StopHardAsync(CancellationToken cancellationToken) =>
        HardStop.RunAsync(
            programs.DataFolder,
            (limit, token) =>
                programs.TryAsync("gs_ctl", ["stop", "-D", programs.DataFolder, "-m", "immediate"], limit, token),
            options.Fencing.StopTimeout,
            cancellationToken
        );

    public async Task<FollowedSource> ReadSourceAsync(CancellationToken cancellationToken) =>
        FollowedSource.Of(await DescribeAsync(members: false, cancellationToken));

    // The start command chooses the role of openGauss, and no file can override that. The agent's fence is used instead.
    public bool StartsReadOnly(int pid) => false;

    public void BlockRestart() { }

    public Task UnblockRestartAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task AllowWritesAsync(CancellationToken cancellationToken) => ReloadAsync(Writable, cancellationToken);

    public Task RetireAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        StopHardAsync(cancellationToken);

    // Under elections, the agent alone decides the role.
    private async Task StartAsync(Role role, IActionProgress progress, CancellationToken cancellationToken)
    {
        if (!Postmaster.Read(programs.DataFolder).Process.Alive)
        {
            var mode = ModeOf(await start.PrepareAsync() ?? role);
            await programs.DoAsync(
                "gs_ctl",
                ["start", "-D", programs.DataFolder, .. mode],
                progress,
                cancellationToken
            );
        }
    }

    private async Task StopAsync(StopMode mode, IActionProgress? progress, CancellationToken cancellationToken)
    {
        if (Postmaster.Read(programs.DataFolder).Process.Alive)
        {
            await programs.DoAsync(
                "gs_ctl",
                ["stop", "-D", programs.DataFolder, "-m", mode == StopMode.StopImmediate ? "immediate" : "fast"],
                progress,
                cancellationToken
            );
        }
    }

    // gs_ctl has been seen to end well without having done it: what the instance says afterwards counts.
    private async Task SwitchOverAsync(string verb, IActionProgress progress, CancellationToken cancellationToken)
    {
        var before = (await RoleAsync(cancellationToken)).Role;
        if (before == Role.Primary)
        {
            return;
        }
        // A cascade standby changes roles with its standby.
        var wanted = before == Role.CascadeStandby && verb == "switchover" ? Role.Standby : Role.Primary;
        if (
            !await RunUntilRoleAsync(verb, wanted, progress, cancellationToken)
            && await RoleAsync(cancellationToken) is var after
            && after.Role != wanted
        )
        {
            throw new ActionFailedException(
                $"After gs_ctl {verb} the instance reports the role '{after.RoleText}', not '{wanted}'."
            );
        }
        // Standbys copy their primary's settings, its last read-only too. Taken back here, as the manager may be gone by now.
        if (wanted == Role.Primary && await MayBeReadOnlyAsync(cancellationToken))
        {
            await ReloadAsync(Writable, cancellationToken);
        }
    }

    // The lock would keep the server from following anyone after its next demotion. The promotion stands regardless.
    private async Task ReleaseAfterPromotionAsync(IActionProgress progress, CancellationToken cancellationToken)
    {
        try
        {
            await Connections.ReleaseAsync(cancellationToken);
        }
        catch (ActionFailedException e)
        {
            progress.Warn($"The connection lock was not released: {e.Message}");
        }
    }

    // gs_ctl only signals the server, looks once a second, and after a switchover three times more: it is ended when the role is there.
    private async Task<bool> RunUntilRoleAsync(
        string verb,
        Role wanted,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        var wasAlive = Postmaster.Read(programs.DataFolder).Process.Alive;
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var program = programs.DoAsync("gs_ctl", [verb, "-D", programs.DataFolder], progress, waiting.Token);
        while (await Task.WhenAny(program, Task.Delay(RolePause, time, CancellationToken.None)) != program)
        {
            if (
                (wasAlive && !Postmaster.Read(programs.DataFolder).Process.Alive)
                || await _look.SettledRoleAsync(cancellationToken) == wanted
            )
            {
                await waiting.CancelAsync();
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (!waiting.IsCancellationRequested)
        {
            try
            {
                await program;
                return false;
            }
            catch (ActionFailedException e) when (e.Result is { } result && MayStillPromote(result))
            {
                throw new ActionFailedException(e.Message, e) { MayStillHappen = true };
            }
        }

        return Postmaster.Read(programs.DataFolder).Process.Alive
            ? true
            : throw new ActionFailedException($"The instance is down, so gs_ctl {verb} cannot make it '{wanted}'.")
            {
                // It may have been promoted before it died, and then starts as a primary.
                MayStillHappen = wasAlive && verb == "failover",
            };
    }

    // Once gs_ctl has signaled the server, giving up the wait does not cancel the promotion.
    private bool MayStillPromote(CommandResult result) =>
        Postmaster.Read(programs.DataFolder).Process.Alive
        && (
            result.TimedOut
            || (result.Output + result.Error).Contains("waiting for server to", StringComparison.Ordinal)
        );

    // The file may have been copied and not yet read.
    private async Task<bool> MayBeReadOnlyAsync(CancellationToken cancellationToken) =>
        (await _look.QueryAsync(Postmaster.Read(programs.DataFolder), withFacts: true, cancellationToken)).Facts?[2]
            != "off"
        || File.ReadLines(Path.Combine(programs.DataFolder, "postgresql.conf"))
            .Any(line =>
                line.Split([' ', '\t', '=', '\''], StringSplitOptions.RemoveEmptyEntries)
                    is ["default_transaction_read_only", not "off", ..]
            );

    private int? ReadConfiguredPort()
    {
        var file = Path.Combine(programs.DataFolder, "postgresql.conf");
        var setting = (File.Exists(file) ? File.ReadLines(file) : [])
            .Select(line => line.Split('#')[0].Split([' ', '\t', '=', '\''], StringSplitOptions.RemoveEmptyEntries))
            .LastOrDefault(words => words is ["port", _]);
        return int.TryParse(setting?[1], CultureInfo.InvariantCulture, out var port) ? port : null;
    }

    private async Task BuildAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        var mode = request.BuildMode switch
        {
            BuildMode.BuildFull => "full",
            BuildMode.BuildIncremental => "incremental",
            _ => "auto",
        };
        string[] arguments = ["build", "-D", programs.DataFolder, "-b", mode, .. ModeOf(request.Role)];
        var record = start.Record;
        progress.FolderIsHalfBuilt();
        Connections.Remove();
        if (record is not null)
        {
            // The server must not run while its main file has the term's key.
            await StopHardAsync(cancellationToken);
            start.Files.BeginBuild(record);
            arguments = [.. arguments, "-q"];
        }

        var result = await programs.BuildAsync("gs_ctl", arguments, progress, cancellationToken);
        if (!result.Succeeded)
        {
            throw new ActionFailedException("gs_ctl build", result);
        }

        start.Files.EndBuild();
        await (record is null ? Task.CompletedTask : StartAsync(Role.Standby, progress, cancellationToken));
        progress.FolderIsWhole();
    }

    private async Task ReloadAsync(string setting, CancellationToken cancellationToken) =>
        await programs.DoAsync("gs_guc", ["reload", "-D", programs.DataFolder, "-c", setting], null, cancellationToken);

    private async Task<GsCtlReport> RoleAsync(CancellationToken cancellationToken) =>
        (await _look.QueryAsync(Postmaster.Read(programs.DataFolder), withFacts: false, cancellationToken)).Report;

    // It changes with the role, and with nothing else that matters.
    private async Task<ControlData> ControlAsync(Instance instance, CancellationToken cancellationToken)
    {
        if (
            _control is { } known
            && (!instance.Answers || known.Role == instance.RoleText)
            && time.GetElapsedTime(known.At) < ControlKeptFor
        )
        {
            return known.Data;
        }
        var data = ControlData.Parse(
            (await programs.QueryAsync("pg_controldata", [programs.DataFolder], cancellationToken)).Output
        );
        _control = (instance.RoleText, time.GetTimestamp(), data);
        return data;
    }

    private async Task<ClusterReport?> ClusterAsync(CancellationToken cancellationToken)
    {
        if (programs.Has("cm_ctl"))
        {
            var report = ClusterStatus.Parse(
                (await programs.QueryAsync("cm_ctl", ["query", "-Cvipd"], cancellationToken)).Output
            );
            if (report.Members.Count > 0)
            {
                return report;
            }
        }

        return programs.Has("gs_om")
            ? ClusterStatus.Parse(
                (await programs.QueryAsync("gs_om", ["-t", "status", "--detail"], cancellationToken)).Output
            )
            : null;
    }

    // Without its source a standby no longer says what it has received, and that decides who is promoted.
    private async Task SetReceivedAsync(Instance instance, string? kept, CancellationToken cancellationToken)
    {
        if (
            instance
            is not { Answers: true, Receiver: null, Role: Role.Standby or Role.CascadeStandby or Role.MainStandby }
        )
        {
            return;
        }
        instance.Positions ??= new Positions();
        if ((WalPosition.Parse(kept) ?? await _look.ReadLogEndAsync(cancellationToken)) is { } received)
        {
            instance.Positions.Received = Math.Max(
                received,
                Math.Max(instance.Positions.Received, instance.Positions.Replayed)
            );
        }
        else
        {
            instance.Notes.Add("The received WAL position is unknown: it may be ahead of the replayed one.");
        }
    }

    private static IEnumerable<string> ModeOf(Role role) =>
        role switch
        {
            Role.Primary => ["-M", "primary"],
            Role.Standby => ["-M", "standby"],
            Role.CascadeStandby => ["-M", "cascade_standby"],
            Role.Pending => ["-M", "pending"],
            _ => [],
        };

    private static void SetState(Instance instance, GsCtlReport report)
    {
        instance.Answers = report.Outcome == GsCtlOutcome.Answered;
        instance.Healthy = report.IsHealthy && instance.Process.Alive;
        (instance.RoleText, instance.StateText, instance.DetailText) = (
            report.RoleText,
            report.StateText,
            report.DetailText
        );
        (instance.Role, instance.State, instance.Detail) = (report.Role, report.State, report.Detail);
        if (report.StaticConnections is { } connections)
        {
            instance.StaticConnections = connections;
        }
        instance.Senders.AddRange(report.Senders);
        instance.Receiver = report.Receiver;
        instance.Notes.AddRange(report.Notes);
        switch (report.Outcome)
        {
            case GsCtlOutcome.NotRunning:
                (instance.State, instance.StateText) = (State.Down, "Down");
                break;
            case GsCtlOutcome.FromFile:
                instance.Notes.Add(
                    "The instance accepts no connections; its role and state are from a file and may be stale."
                );
                break;
            case GsCtlOutcome.Unclear:
                instance.Notes.Add("The output of gs_ctl query is not understood.");
                break;
        }

        if (report.Receiver is { } receiver)
        {
            instance.Positions = new Positions();
            if (receiver.HasReceived)
            {
                instance.Positions.Received = receiver.Received;
            }
            if (receiver.HasFlushed)
            {
                instance.Positions.Flushed = receiver.Flushed;
            }
            if (receiver.HasReplayed)
            {
                instance.Positions.Replayed = receiver.Replayed;
            }
        }
    }

    private void SetControlData(Instance instance, ControlData control)
    {
        if (control.SystemIdentifier.Length > 0)
        {
            _systemIdentifier = control.SystemIdentifier;
        }
        (instance.SystemIdentifier, instance.Timeline) = (_systemIdentifier, control.Timeline);
    }

    private static void SetFacts(Instance instance, IReadOnlyList<string>? fields)
    {
        if (fields is null)
        {
            if (instance.Process.Alive)
            {
                instance.Notes.Add(
                    "The instance did not respond to gsql: its positions (without a WAL receiver), read-only state and synchronous standbys are unknown."
                );
            }
            return;
        }

        instance.Positions ??= new Positions();
        if (WalPosition.Parse(fields[0]) is { } received)
        {
            if (instance.Role is Role.Primary or Role.Normal)
            {
                instance.Positions.Written = received;
            }
            else if (!instance.Positions.HasReceived || received > instance.Positions.Received)
            {
                instance.Positions.Received = received;
            }
        }

        if (instance.Role != Role.Primary && WalPosition.Parse(fields[1]) is { } replayed)
        {
            instance.Positions.Replayed = replayed;
        }
        instance.ReadOnly = fields[2] == "on" || instance.Role is not (Role.Primary or Role.Normal);
        instance.SynchronousStandbyNames = fields[3];
        if (
            instance.Role != Role.Primary
            && double.TryParse(fields[4], NumberStyles.Float, CultureInfo.InvariantCulture, out var delay)
        )
        {
            instance.ReplayDelaySeconds = Math.Max(0, delay);
        }
    }
}
