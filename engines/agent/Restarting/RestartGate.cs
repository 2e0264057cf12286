using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Restarting;

/// <summary>Keeps the agent's own restart apart from the actions of managers, and remembers which process they have stopped.</summary>
internal sealed class RestartGate(AgentOptions options, OperationDesk desk, ServerProcess process)
{
    private readonly Lock _lock = new();
    private Task _launch = Task.CompletedTask;
    private string _stopped = "";

    /// <summary>The process that may be restarted after a crash; null for none.</summary>
    public SeenServer? Watched { get; private set; }

    /// <summary>Watches a process, unless an action is at work or has been told to stop it.</summary>
    public void Watch(SeenServer server)
    {
        lock (_lock)
        {
            if (desk.RunningId.Length == 0 && server.Identity != _stopped)
            {
                Watched = server;
            }
        }
    }

    public void Forget()
    {
        lock (_lock)
        {
            Watched = null;
        }
    }

    /// <summary>Whether the watched server may be launched now. If so, actions wait for <paramref name="launch"/>.</summary>
    public bool TryEnter(SeenServer server, Task launch)
    {
        lock (_lock)
        {
            var isFree = Watched == server && desk.RunningId.Length == 0;
            _launch = isFree ? launch : _launch;
            return isFree;
        }
    }

    /// <summary>Lets an action that the desk has begun proceed. It must find a server that is being launched, to stop it.</summary>
    public async Task AdmitAsync(ActRequest request, CancellationToken cancellationToken)
    {
        if (!options.Restart.Enabled)
        {
            return;
        }

        Task launch;
        lock (_lock)
        {
            launch = _launch;
        }
        await launch.WaitAsync(cancellationToken);

        if (request.Action is Action.Stop or Action.Fence or Action.Demote or Action.Build or Action.Install)
        {
            lock (_lock)
            {
                Watched = null;
                _stopped = process.Identify();
            }
        }
    }
}
