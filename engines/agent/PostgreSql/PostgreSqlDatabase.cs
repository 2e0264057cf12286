using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Grpc.Core;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Parsing;
using Ham4Db.Agent.Protocol;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.PostgreSql;

/// <summary>A PostgreSQL instance by pg_ctl, psql, pg_rewind and pg_basebackup.</summary>
internal sealed class PostgreSqlDatabase(
    AgentOptions options,
    DatabasePrograms programs,
    LocalSession session,
    TimeProvider time
) : IDatabase
{
    private const string SelfFencingOrder = "self-fencing";

    private readonly PostgreSqlRejoin _rejoin = new(options, programs, time);
    private readonly PostgreSqlServer _server = new(options, programs);
    private readonly PostgreSqlDemotion _demotion = new(options.Database, new(options, programs), session, time);
    private readonly PostgreSqlLog _log = new(options.Database, programs);
    private readonly ServerEnvironment _environment = new(options.StateFolder);
    private string _systemIdentifier = "";

    public bool CanFence => true;

    public bool CanDemote => true;

    public async Task<Instance> DescribeAsync(bool members, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        var postmaster = Postmaster.Read(programs.DataFolder);
        _environment.Remember(postmaster);
        var instance = InstanceDescription.Begin(options, postmaster, Engine.Postgresql, time);
        instance.Manager =
            options.Database.Manager is ClusterManager.ManagerUnknown
                ? ClusterManager.ManagerNone
                : options.Database.Manager;
        if (StandbyFence.Read(programs.DataFolder) is { } fence)
        {
            instance.Fenced = true;
            instance.FenceReason = $"recovery {fence.Order}";
            instance.WalEnd = ControlFile.Read(programs.DataFolder)?.WalEnd;
        }
        if (postmaster.Process.Alive && instance.WalEnd is null)
        {
            await QueryAsync(instance, postmaster, cancellationToken);
        }
        else
        {
            (instance.State, instance.StateText) = (State.Down, "Down");
        }
        if (!instance.Answers)
        {
            var control = ControlFile.Read(programs.DataFolder);
            if (control is not null)
            {
                _systemIdentifier = control.SystemIdentifier.ToString(CultureInfo.InvariantCulture);
                instance.Timeline = control.Timeline;
            }
            // What it will be when it is started, which is not what it is; a folder that is none will be nothing.
            instance.RoleText =
                control is null ? "Unknown"
                : StandbyFence.IsOrdinaryStandby(programs.DataFolder) ? "Standby"
                : "Primary";
            instance.Role = StatusTerms.RoleOf(instance.RoleText);
        }

        instance.SystemIdentifier = _systemIdentifier;
        instance.CollectionMs = (uint)watch.ElapsedMilliseconds;
        return instance;
    }

    public Task<DataIdentity> IdentifyAsync(CancellationToken cancellationToken) =>
        new PostgreSqlIdentity(options, programs).ReadAsync(cancellationToken);

    public async Task<NextStart?> CheckStartAsync(DescribeRequest request, CancellationToken cancellationToken)
    {
        var configuration = new ServerConfiguration(options.Database, options.StateFolder);
        var start = await new TrialStart(programs, configuration).RunAsync(cancellationToken);
        if (start is { Problem: "" } && request.SourceHost.Length > 0)
        {
            var rejoin = new ActRequest { SourceHost = request.SourceHost, SourcePort = request.SourcePort };
            start.Logins = await new TrialLogin(options, programs, configuration).RunAsync(rejoin, cancellationToken);
        }

        return start;
    }

    public Task<Setup?> InspectSetupAsync(CancellationToken cancellationToken)
    {
        var postmaster = Postmaster.Read(programs.DataFolder);
        var setup = new Setup
        {
            ServesDataFolder = postmaster.Process.Pid > 0 && postmaster.Port == options.Database.Port,
            Account = options.Database.ManagerUser.Length > 0 ? options.Database.ManagerUser : Environment.UserName,
        };
        return Task.FromResult<Setup?>(setup);
    }

    public Refusal? Check(ActRequest request) =>
        request.Action switch
        {
            Action.Switchover => new(
                StatusCode.Unimplemented,
                "PostgreSQL has no switchover of its own: stop the primary, fail over to the standby, build the old primary."
            ),
            Action.Build
            or Action.Follow when request.SourceHost.Length == 0 || request.SourcePort is <= 0 or > 65535 => new(
                StatusCode.InvalidArgument,
                $"'source_host' and 'source_port' (1 to 65535) are needed for {request.Action}."
            ),
            Action.Build
            or Action.Start
            or Action.SetRole when request.Role is not (Role.Unknown or Role.Standby or Role.CascadeStandby) => new(
                StatusCode.InvalidArgument,
                $"'role' of {request.Action} cannot be '{request.Role}': only ACTION_FAILOVER promotes a PostgreSQL server."
            ),
            Action.SetRole when request.Role == Role.Unknown => new(
                StatusCode.InvalidArgument,
                "'role' is needed for SetRole."
            ),
            Action.Build
            or Action.Follow
                when request.Slot.Any(letter =>
                    !(char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '_')
                )
                    || request.Slot.Length > 63 => new(
                StatusCode.InvalidArgument,
                "'slot' must be of at most 63 lower-case letters, digits and underscores."
            ),
            _ => null,
        };

    public async Task ActAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        _environment.Remember(Postmaster.Read(programs.DataFolder));
        switch (request.Action)
        {
            case Action.Start:
                await StartAsync(request.Role, progress, cancellationToken);
                break;
            case Action.Stop:
                await _server.StopAsync(request.StopMode, progress, cancellationToken);
                break;
            case Action.Restart:
                await _server.StopAsync(StopMode.StopFast, progress, cancellationToken);
                await _server.StartAsync(progress, cancellationToken);
                break;
            case Action.SetRole:
                await _server.StopAsync(StopMode.StopFast, progress, cancellationToken);
                await StartAsync(request.Role, progress, cancellationToken);
                break;
            case Action.Demote:
                progress.WalEndsAt(await _demotion.DemoteAsync(request, cancellationToken));
                break;
            case Action.Hold:
                _demotion.Hold(request.Order);
                break;
            case Action.Fence:
                await _demotion.FenceAsync(request.Order, cancellationToken);
                break;
            case Action.Unfence:
                _demotion.Unfence();
                break;
            case Action.Resume:
                await _demotion.ResumeAsync(request, progress, cancellationToken);
                break;
            case Action.Failover:
                await PromoteAsync(progress, cancellationToken);
                break;
            case Action.Build:
                await _rejoin.BuildAsync(request, progress, cancellationToken);
                break;
            case Action.Follow:
                await _rejoin.FollowAsync(request, cancellationToken);
                break;
            case Action.SetSynchronousStandbys:
                await SetAsync("synchronous_standby_names", request.Value, cancellationToken);
                break;
            case Action.SetReadOnly:
                await SetAsync("default_transaction_read_only", "on", cancellationToken);
                break;
            case Action.SetWritable:
                await AllowWritesAsync(cancellationToken);
                break;
            case Action.Checkpoint:
                await _server.SqlAsync("CHECKPOINT", cancellationToken);
                break;
            default:
                throw new ActionFailedException($"PostgreSQL has no action {request.Action}.");
        }
    }

    public async Task<LogPart?> ReadLogAsync(uint timeline, ulong from, CancellationToken cancellationToken) =>
        await _log.ReadAsync(timeline, from, cancellationToken);

    public Task StopHardAsync(CancellationToken cancellationToken) => _server.StopHardAsync(cancellationToken);

    public Task AllowWritesAsync(CancellationToken cancellationToken) =>
        SetAsync("default_transaction_read_only", "off", cancellationToken);

    // A manager stops a receiver by turning its host into a path.
    public async Task<FollowedSource> ReadSourceAsync(CancellationToken cancellationToken)
    {
        var instance = await DescribeAsync(members: false, cancellationToken);
        var address = ConnInfoParser
            .Parse(instance.SourceConninfo)
            .Where(setting => setting.Key is "host" or "hostaddr" or "port")
            .OrderBy(setting => setting.Key, StringComparer.Ordinal)
            .Select(setting => setting.Value);
        var text = string.Join(' ', address);
        return instance is { Answers: true, Role: Role.Standby } && !text.StartsWith('/')
            ? FollowedSource.At(text, instance.Receiver?.State == StreamState.StreamStreaming)
            : FollowedSource.None;
    }

    public bool StartsReadOnly(int pid) => File.Exists(StandbyFence.PathIn(programs.DataFolder));

    public void BlockRestart()
    {
        if (StandbyFence.Read(programs.DataFolder) is null)
        {
            _demotion.Hold(SelfFencingOrder);
        }
    }

    public Task UnblockRestartAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        _demotion.ResumeAsync(new ActRequest { Order = SelfFencingOrder }, progress, cancellationToken);

    public Task RetireAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        _demotion.FenceAsync(SelfFencingOrder, cancellationToken);

    private async Task StartAsync(Role role, IActionProgress progress, CancellationToken cancellationToken)
    {
        if (Postmaster.Read(programs.DataFolder).Process.Alive)
        {
            return;
        }
        if (role is Role.Standby or Role.CascadeStandby && !File.Exists(StandbyFence.PathIn(programs.DataFolder)))
        {
            _server.Settings.MarkStandby();
        }
        await _server.StartAsync(progress, cancellationToken);
    }

    private async Task PromoteAsync(IActionProgress progress, CancellationToken cancellationToken)
    {
        if (await _server.SqlAsync("SELECT pg_is_in_recovery()", cancellationToken) == "f")
        {
            return;
        }
        var seconds = ((int)options.Database.ActionTimeout.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        await programs.DoAsync(
            "pg_ctl",
            ["promote", "-D", programs.DataFolder, "-w", "-t", seconds, "-s"],
            progress,
            cancellationToken
        );
        if (await _server.SqlAsync("SELECT pg_is_in_recovery()", cancellationToken) != "f")
        {
            throw new ActionFailedException(
                "pg_ctl promote succeeded, but the instance is still in recovery. Check the database's log."
            );
        }
    }

    private async Task SetAsync(string setting, string value, CancellationToken cancellationToken)
    {
        await _server.SqlAsync($"ALTER SYSTEM SET {setting} = '{value}'", cancellationToken);
        await _server.SqlAsync("SELECT pg_reload_conf()", cancellationToken);
    }

    private async Task QueryAsync(Instance instance, Postmaster postmaster, CancellationToken cancellationToken)
    {
        try
        {
            if (
                await session.QueryAsync(postmaster, PostgreSqlQuestion.Sql, cancellationToken)
                is [{ Rows: [[var text]] }]
            )
            {
                Fill(instance, text);
                return;
            }
        }
        catch (TimeoutException)
        {
            instance.Notes.Add(
                $"The database did not respond within {options.Database.QueryTimeout.TotalSeconds:0.#} s."
            );
            (instance.State, instance.StateText) = (State.Unknown, "Unknown");
            return;
        }

        var answer = await programs.QueryAsync("psql", _server.SqlArguments(PostgreSqlQuestion.Sql), cancellationToken);
        if (!answer.Succeeded)
        {
            instance.Notes.Add(
                answer.TimedOut
                    ? $"psql timed out after {options.Database.QueryTimeout.TotalSeconds:0.#} s."
                    : $"psql failed: {answer.Tail}"
            );
            (instance.State, instance.StateText) = answer.Error.Contains("starting up", StringComparison.Ordinal)
                ? (State.Starting, "Starting")
                : (State.Unknown, "Unknown");
            return;
        }

        Fill(instance, answer.Output);
    }

    private void Fill(Instance instance, string answer)
    {
        try
        {
            var facts = JsonSerializer.Deserialize(answer, PostgreSqlFactsContext.Default.PostgreSqlFacts)!;
            _systemIdentifier = facts.SystemIdentifier;
            PostgreSqlDescription.Fill(instance, facts);
        }
        catch (JsonException e)
        {
            instance.Notes.Add($"The database's response is not understood: {e.Message}");
        }
    }
}
