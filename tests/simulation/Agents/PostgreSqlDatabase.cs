extern alias Agent;

using Agent::Ham4Db.Agent.Configuration;
using Agent::Ham4Db.Agent.Elections;
using Agent::Ham4Db.Agent.Instances;
using Agent::Ham4Db.Agent.Protocol;
using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Servers;
using Action = Agent::Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Simulator.Agents;

/// <summary>PostgreSQL, as its agent handles it: standby.signal is the fence.</summary>
internal sealed class PostgreSqlDatabase(PostgreSqlServer server, AgentOptions options, SimProcess agent)
    : SimDatabase(server, options, agent)
{
    private const string SelfFencingOrder = "self-fencing";

    private static readonly TimeSpan StreamTimeout = TimeSpan.FromSeconds(60);

    private readonly PostgreSqlServer _server = server;
    private readonly string _stateFolder = options.StateFolder;

    public override bool CanDemote => true;

    private bool IsUp => _server.Phase != ServerPhase.Down;

    private bool IsOrdinaryStandby => _server.Signal is { Order: null };

    private WalEnd? WalEnd =>
        _server.HasShutdownCheckpoint
            ? new() { Timeline = (uint)_server.Log[^1].Origin, Position = WalServer.PositionOf(_server.Log.Count) }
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
                _server.Signal ??= !IsUp && request.Role == Role.Standby ? new() : null;
                await StartAsync(cancellationToken);
                break;
            case Action.Stop:
                await StopAsync(cancellationToken);
                break;
            case Action.Restart:
                await StopAsync(cancellationToken);
                await StartAsync(cancellationToken);
                break;
            case Action.Checkpoint:
                await RequireAnswerAsync(cancellationToken);
                break;
            case Action.Hold:
                Hold(request.Order);
                break;
            case Action.Fence:
                await FenceAsync(request.Order, cancellationToken);
                break;
            case Action.Unfence:
                Unfence();
                break;
            case Action.Demote:
                progress.WalEndsAt(await DemoteAsync(request.Order, cancellationToken));
                break;
            case Action.Resume:
                await ResumeAsync(request.Order, request.Role == Role.Primary, cancellationToken);
                break;
            case Action.Build:
                await BuildAsync(request, progress, cancellationToken);
                break;
            default:
                throw new NotSimulatedException($"The action {request.Action}");
        }
    }

    public Task<NextStart?> CheckStartAsync(DescribeRequest request, CancellationToken cancellationToken) =>
        Task.FromResult<NextStart?>(new() { Logins = new() });

    public override Task<LogPart?> ReadLogAsync(uint timeline, ulong from, CancellationToken cancellationToken)
    {
        if (IsUp)
        {
            throw new ActionFailedException("The instance is running.");
        }

        var start = WalServer.CountAt(from);
        var tail = _server.Log.Skip(start).ToList();
        var startedAgain = _server.LastPrimaryStart >= start;
        var part = new LogPart
        {
            End = Math.Max(from, WalServer.PositionOf(_server.Log.Count)),
            Records = (ulong)tail.Count,
            Commits = (ulong)tail.Count(entry => entry.Row != 0),
            CommitsSinceStart = startedAgain
                ? (ulong)_server.Log.Skip(_server.LastPrimaryStart).Count(entry => entry.Row != 0)
                : 0,
            StartedAgain = startedAgain,
            Whole = true,
            FoundDown = _server.Signal is not { StoppedPrimary: true },
        };
        return Task.FromResult<LogPart?>(part);
    }

    public override async Task<FollowedSource> ReadSourceAsync(CancellationToken cancellationToken) =>
        await AnswersAsync(cancellationToken)
        && _server is { IsStandby: true, IsReceiverStopped: false, SourceHost: { } host }
            ? FollowedSource.At($"{host} {_server.Port}", _server.Receiver.IsConnected)
            : FollowedSource.None;

    public override bool StartsReadOnly(int pid) => _server.Signal is not null;

    public override void BlockRestart()
    {
        if (_server.Signal is null)
        {
            Hold(SelfFencingOrder);
        }
    }

    public override Task UnblockRestartAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        ResumeAsync(SelfFencingOrder, starts: false, cancellationToken);

    public override Task RetireAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        FenceAsync(SelfFencingOrder, cancellationToken);

    public override async Task InstallAsync(
        IReadOnlyList<Entry> copy,
        ActRequest request,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        await StopHardAsync(cancellationToken);
        progress.FolderIsHalfBuilt();
        Tell("installs the copy");
        _server.Install(copy);
        await FollowAsync(request.SourceHost, progress, cancellationToken);
    }

    protected override void Fill(Instance instance, bool members)
    {
        instance.SystemIdentifier = WalServer.SystemIdentifier;
        instance.Timeline = (uint)_server.Log[^1].Origin;
        var isStandby = instance.Answers ? _server.IsStandby : IsOrdinaryStandby;
        instance.Role = isStandby ? Role.Standby : Role.Primary;
        if (_server.Signal is { Order: { } order })
        {
            instance.Fenced = true;
            instance.FenceReason = $"recovery {order}";
            instance.WalEnd = WalEnd;
        }

        if (instance.Answers)
        {
            instance.Version = "15.14";
            instance.ReadOnly = _server.IsStandby || _server.IsDefaultReadOnly;
            instance.Receiver = _server.Receiver.IsConnected ? new() { State = StreamState.StreamStreaming } : null;
        }
    }

    private void Hold(string order)
    {
        if (!IsOrdinaryStandby)
        {
            WriteFence(order, stopsPrimary: false);
        }
    }

    private void WriteFence(string order, bool stopsPrimary)
    {
        EnsureRoom();
        if (_server.Signal is not { Order: not null })
        {
            Tell("writes standby.signal");
        }

        _server.Signal = new(order, stopsPrimary || _server.Signal is { StoppedPrimary: true });
    }

    private void RemoveFence()
    {
        Tell("removes standby.signal");
        _server.Signal = null;
    }

    private void Unfence()
    {
        if (_server.Signal is { Order: not null } && !(IsUp && _server.IsStandby))
        {
            RemoveFence();
            _server.ResumeReign();
        }
    }

    private async Task FenceAsync(string order, CancellationToken cancellationToken)
    {
        try
        {
            WriteFence(order, stopsPrimary: IsUp && !_server.IsStandby);
        }
        finally
        {
            await StopHardAsync(cancellationToken);
        }
    }

    private async Task<WalEnd> DemoteAsync(string order, CancellationToken cancellationToken)
    {
        if (_server.IsStandby || IsOrdinaryStandby)
        {
            throw new ActionFailedException("The instance is a standby.");
        }

        WriteFence(order, stopsPrimary: true);
        Tell("stops the server");
        _server.ShutDown();
        await UntilAsync(() => _server.HasShutdownCheckpoint || !IsUp, cancellationToken);
        return WalEnd ?? throw new ActionFailedException("The instance wrote no shutdown checkpoint.");
    }

    private async Task ResumeAsync(string order, bool starts, CancellationToken cancellationToken)
    {
        if (_server.Signal is { } fence && fence.Order == order)
        {
            var isUntouched = !fence.StoppedPrimary && _server is { Phase: ServerPhase.Running, IsStandby: false };
            if (IsUp && !isUntouched)
            {
                starts = true;
                await StopHardAsync(cancellationToken);
            }

            RemoveFence();
            if (order != SelfFencingOrder)
            {
                _server.ResumeReign();
            }
        }

        if (starts && _server.Signal is not null)
        {
            throw new ActionFailedException("The instance is a standby, or another recovery has fenced it.");
        }

        if (starts && !IsUp)
        {
            await StartAsync(cancellationToken);
        }
    }

    // pg_rewind and a base backup end in the same state, so both are a copy here.
    private async Task BuildAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken)
    {
        await UntilAsync(() => _server.Phase != ServerPhase.Stopping, TimeSpan.FromSeconds(1), cancellationToken);
        await StopHardAsync(cancellationToken);
        var source = World.Find(request.SourceHost);
        var followsAsItIs =
            request.BuildMode != BuildMode.BuildFull
            && _server.HasShutdownCheckpoint
            && source is { IsResponsive: true }
            && source.FindStreamStart(_server) is not null;
        if (!followsAsItIs)
        {
            if (source is not { IsResponsive: true })
            {
                throw new ActionFailedException("The source accepts no connections, so the data was not changed.");
            }

            progress.FolderIsHalfBuilt();
            var copy = await CopyAsync(source, cancellationToken);
            await StopHardAsync(cancellationToken);
            Tell($"rewinds the server to {source}");
            _server.Install(copy);
        }

        await FollowAsync(request.SourceHost, progress, cancellationToken);
    }

    private async Task FollowAsync(string source, IActionProgress progress, CancellationToken cancellationToken)
    {
        EnsureRoom();
        _server.Signal = new();
        _server.SetSource(source, isStopped: false);
        progress.FolderIsWhole();
        await StartAsync(cancellationToken);

        // An elected cluster's member starts inert, and its agent links it afterward.
        if (new VoterFile(new(_stateFolder)).IsEnrolled)
        {
            return;
        }

        await UntilAsync(() => _server.Receiver.IsConnected || !IsUp, StreamTimeout, cancellationToken);
        if (!_server.Receiver.IsConnected)
        {
            throw new ActionFailedException("The standby does not stream.");
        }
    }
}
