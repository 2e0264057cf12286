extern alias Agent;

using Agent::Ham4Db.Agent.Configuration;
using Agent::Ham4Db.Agent.Instances;
using Agent::Ham4Db.Agent.Protocol;
using Grpc.Core;
using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Servers;
using Action = Agent::Ham4Db.Agent.Protocol.Action;
using Channel = Agent::Ham4Db.Agent.Protocol.Channel;
using Server = Ham4Db.Simulator.Servers.Server;

namespace Ham4Db.Simulator.Agents;

/// <summary>openGauss, as its agent sees it through gs_ctl, gs_guc and gsql.</summary>
internal sealed class OpenGaussDatabase(OpenGaussServer server, AgentOptions options, SimProcess agent)
    : SimDatabase(server, options, agent)
{
    private readonly OpenGaussServer _server = server;
    private Channel? _lastSource;

    private OpenGaussServer? Primary =>
        World
            .Servers.Cast<OpenGaussServer>()
            .FirstOrDefault(other =>
                other is { IsStandby: false, IsResponsive: true } && other != _server && Reaches(other)
            );

    public override Refusal? Check(ActRequest request) =>
        request.Action is Action.Demote or Action.Hold or Action.Resume or Action.Follow
            ? new(StatusCode.Unimplemented, $"openGauss has no action {request.Action}.")
            : null;

    public override async Task ActAsync(
        ActRequest request,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        switch (request.Action)
        {
            case Action.Start:
                await StartAsync(request.Role, cancellationToken);
                break;
            case Action.Stop:
                await StopAsync(cancellationToken);
                break;
            case Action.SetRole or Action.Restart:
                await StopAsync(cancellationToken);
                await StartAsync(request.Role, cancellationToken);
                break;
            case Action.Failover or Action.Switchover:
                await PromoteAsync(request.Action == Action.Switchover, cancellationToken);
                break;
            case Action.Build:
                await InstallAsync([], request, progress, cancellationToken);
                break;
            default:
                await RequireAnswerAsync(cancellationToken);
                await PauseAsync(10, 80, cancellationToken);
                Configure(request);
                break;
        }
    }

    public override async Task<FollowedSource> ReadSourceAsync(CancellationToken cancellationToken) =>
        FollowedSource.Of(await DescribeAsync(members: false, cancellationToken));

    public override Task InstallAsync(
        IReadOnlyList<Entry> copy,
        ActRequest request,
        IActionProgress progress,
        CancellationToken cancellationToken
    ) => BuildAsync(term: null, progress, cancellationToken);

    /// <summary>Runs gs_ctl build, with the key of a term or with none.</summary>
    public async Task BuildAsync(long? term, IActionProgress progress, CancellationToken cancellationToken)
    {
        _server.SetConnectionMode(isLockedOut: false, pinnedTo: null);
        progress.FolderIsHalfBuilt();
        await StopHardAsync(cancellationToken);
        var donor = Primary is { } primary && (primary.Key is null || primary.LedTerm == term) ? primary : null;
        var log = await CopyAsync(donor, cancellationToken);
        await StopHardAsync(cancellationToken);
        Tell($"builds the server from {donor}");
        _server.Install(log);
        await StartAsync(Role.Standby, cancellationToken);
        progress.FolderIsWhole();
    }

    protected override void Fill(Instance instance, bool members)
    {
        instance.SystemIdentifier = WalServer.SystemIdentifier;
        instance.Timeline = 1;
        instance.Version = "6.0.2";
        instance.CanSetConnectionMode = true;

        // The real agent runs gs_ctl for each answer, and the manager spaces its pings by this time.
        instance.CollectionMs = 20;
        instance.Members.AddRange(members ? World.Servers.Cast<OpenGaussServer>().Select(MemberOf) : []);

        // Without a response, gs_ctl reads the role from a file.
        instance.Role = instance.Process.Alive ? RoleOf(_server) : Role.Unknown;
        if (instance.Answers)
        {
            FillLive(instance);
        }

        instance.LastSource = _lastSource;
    }

    private static Role RoleOf(OpenGaussServer server) =>
        server is { IsStandby: true, IsHeldBack: false } ? Role.Standby : Role.Primary;

    private static Member MemberOf(OpenGaussServer server) =>
        new()
        {
            Name = server.Host.Name,
            Address = server.Host.Address,
            Port = server.Port,
            ConfiguredRole = server.Number == 1 ? "P" : "S",
            Role = server.IsResponsive ? RoleOf(server) : Role.Down,
        };

    private Channel ChannelTo(Server other) =>
        new()
        {
            LocalAddress = _server.Host.Address,
            RemoteAddress = other.Host.Address,
            RemotePort = other.Port + 1,
        };

    private bool Reaches(Server other) => World.Network.Connects(_server.Host, other.Host);

    private void FillLive(Instance instance)
    {
        instance.ReadOnly = _server.IsStandby || _server.IsDefaultReadOnly;
        instance.SynchronousStandbyNames = _server.StandbyNames;
        instance.Senders.AddRange(_server.Senders.Links.Select(SenderOf));
        var end = WalServer.PositionOf(_server.Log.Count);
        if (!_server.IsStandby)
        {
            instance.Positions = new() { Written = end };
            _lastSource = null;
            return;
        }

        instance.Positions = new()
        {
            Received = end,
            Flushed = end,
            Replayed = WalServer.PositionOf(_server.Replayed),
        };
        instance.ReplayDelaySeconds = _server.LagSeconds;
        instance.ConnectionMode = _server switch
        {
            { ReportsLock: false } => ConnectionMode.ConnectionPolling,
            { IsLockedOut: true } => ConnectionMode.ConnectionProhibit,
            { PinnedTo: not null } => ConnectionMode.ConnectionSpecify,
            _ => ConnectionMode.ConnectionPolling,
        };
        if (_server.Receiver.Link is { } link)
        {
            _lastSource = ChannelTo(link.Source);
            instance.Receiver = new()
            {
                Pid = link.Id,
                State = StreamState.StreamNormal,
                Channel = _lastSource,
            };
            return;
        }

        instance.Healthy = false;
        instance.State = _server.IsPromoting ? State.Promoting : State.NeedRepair;
        instance.Detail = _server.NeedsBuild ? Detail.WalSegmentRemoved : Detail.Disconnected;
        instance.DetailText = instance.Detail.ToString();
    }

    private Sender SenderOf(Link link) =>
        new()
        {
            Pid = link.Id,
            PeerRole = Role.Standby,
            State = StreamState.StreamStreaming,
            SyncState = _server.WaitsFor(link) ? SyncState.SyncQuorum : SyncState.SyncAsync,
            MostAvailable = false,
            Channel = ChannelTo(link.Replica),
        };

    private void Configure(ActRequest request)
    {
        switch (request.Action)
        {
            case Action.SetSynchronousStandbys:
                Tell($"sets synchronous_standby_names = {request.Value}");
                _server.SetStandbyNames(request.Value);
                break;
            case Action.SetReadOnly or Action.SetWritable:
                Tell($"sets default_transaction_read_only = {request.Action == Action.SetReadOnly}");
                _server.SetDefaultReadOnly(request.Action == Action.SetReadOnly);
                break;
            case Action.Checkpoint when !_server.IsStandby:
                _server.WriteRecord();
                break;
            case Action.Checkpoint:
                break;
            case Action.SetConnectionMode:
                SetConnectionMode(request);
                break;
            default:
                throw new NotSimulatedException($"The action {request.Action}");
        }
    }

    private void SetConnectionMode(ActRequest request)
    {
        var isProhibition = request.ConnectionMode == ConnectionMode.ConnectionProhibit;
        if (isProhibition && !_server.AcceptsLock)
        {
            throw new ActionFailedException("gsql failed: redo done flag is false");
        }

        var source = request.ConnectionMode == ConnectionMode.ConnectionSpecify ? World.Find(request.SourceHost) : null;
        if (!_server.ReportsLock || (isProhibition, source) != (_server.IsLockedOut, _server.PinnedTo))
        {
            Tell($"lets the standby connect to {(isProhibition ? "no server" : source?.ToString() ?? "any server")}");
            _server.SetConnectionMode(isProhibition, source);
        }
    }

    private Task StartAsync(Role role, CancellationToken cancellationToken)
    {
        if (_server is { Phase: ServerPhase.Down, StartsInert: true })
        {
            _server.PrepareStart();
            _server.StartsAsStandby = !_server.IsResuming;
        }
        else if (_server.Phase == ServerPhase.Down && role != Role.Unknown)
        {
            _server.StartsAsStandby = role != Role.Primary;
            _server.IsGrantedAtStart = role == Role.Primary;
        }

        return StartAsync(cancellationToken);
    }

    private async Task PromoteAsync(bool isSwitchover, CancellationToken cancellationToken)
    {
        await RequireAnswerAsync(cancellationToken);
        if (!_server.IsStandby)
        {
            return;
        }

        _server.PromotionSentAt = World.Now;
        Tell(isSwitchover ? "runs gs_ctl switchover" : "runs gs_ctl failover");
        if (isSwitchover)
        {
            await DemoteSourceAsync(cancellationToken);
        }

        var process = _server.Process;
        process.Post(_server.Promote);
        if (!await UntilAsync(() => !_server.IsStandby || process.IsDead, cancellationToken) || process.IsDead)
        {
            throw new ActionFailedException("The promotion did not complete.")
            {
                MayStillHappen = !process.IsDead || !isSwitchover,
            };
        }

        _server.SetDefaultReadOnly(false);
        _server.SetConnectionMode(isLockedOut: false, pinnedTo: null);
    }

    // The standby asks its primary to step down, and takes over only when it has all of its WAL.
    private async Task DemoteSourceAsync(CancellationToken cancellationToken)
    {
        if (_server.Receiver.Link is not { Source: OpenGaussServer source } link)
        {
            throw new ActionFailedException("gs_ctl switchover failed: the standby has no primary.");
        }

        World.Network.Send(_server.Host, link.SourceProcess, source.Demote, () => link.IsClosed);
        await UntilAsync(() => link.IsClosed || HasEverything(), cancellationToken);
        if (!HasEverything())
        {
            throw new ActionFailedException("gs_ctl switchover failed: the primary did not step down.");
        }

        source.Process.Post(source.Senders.CloseAll);

        bool HasEverything() => source.IsStandby && _server.Log.Count >= source.Log.Count;
    }
}
