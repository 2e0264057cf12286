extern alias Agent;

using Agent::Ham4Db.Agent.Configuration;
using Agent::Ham4Db.Agent.Instances;
using Agent::Ham4Db.Agent.Protocol;
using Grpc.Core;
using Ham4Db.Simulator.Servers;
using Action = Agent::Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Simulator.Agents;

/// <summary>MySQL or MariaDB, as its agent handles it.</summary>
internal sealed class BinlogDatabase(BinlogServer server, AgentOptions options, SimProcess agent)
    : SimDatabase(server, options, agent)
{
    private readonly BinlogServer _server = server;

    public override bool CanFence => false;

    public override Refusal? Check(ActRequest request) =>
        request.Action is Action.Start or Action.Stop or Action.Restart
            ? null
            : new(StatusCode.Unimplemented, $"MySQL and MariaDB have no action {request.Action}.");

    public override async Task ActAsync(
        ActRequest request,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (request.Action != Action.Start)
        {
            await StopAsync(cancellationToken);
        }

        if (request.Action != Action.Stop)
        {
            await StartAsync(cancellationToken);
        }
    }

    public override Task StopHardAsync(CancellationToken cancellationToken) => StopAsync(cancellationToken);

    public override async Task<FollowedSource> ReadSourceAsync(CancellationToken cancellationToken)
    {
        await RequireAnswerAsync(cancellationToken);
        return _server.IsReceiving
            ? FollowedSource.At($"{_server.SourceHost}:{_server.Port}", _server.Receiver.IsConnected)
            : FollowedSource.None;
    }

    public override bool StartsReadOnly(int pid) => _server.StartsReadOnly;

    public override async Task RetireAsync(IActionProgress progress, CancellationToken cancellationToken)
    {
        await base.StopHardAsync(cancellationToken);
        if (_server.StartsReadOnly)
        {
            await StartAsync(cancellationToken);
        }
    }

    public override async Task InstallAsync(
        IReadOnlyList<Entry> copy,
        ActRequest request,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        await StopAsync(cancellationToken);
        progress.FolderIsHalfBuilt();
        Tell("installs the copy");
        _server.Install(copy);
        try
        {
            await StartAsync(cancellationToken);
            _server.SetReadOnly(true);
        }
        finally
        {
            progress.FolderIsWhole();
        }
    }

    protected override void Fill(Instance instance, bool members)
    {
        if (instance.Answers)
        {
            instance.ServerId = (uint)_server.Number;
            instance.Version = _server is MariaDbServer ? "10.11.14-MariaDB" : "8.4.6";
            instance.ReadOnly = _server.IsReadOnly;
            instance.Role = _server.IsReadOnly ? Role.Standby : Role.Primary;
        }
    }
}
