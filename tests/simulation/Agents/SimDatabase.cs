extern alias Agent;

using Agent::Ham4Db.Agent.Configuration;
using Agent::Ham4Db.Agent.Instances;
using Agent::Ham4Db.Agent.Protocol;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Agents;

/// <summary>Takes the place of the programs and the local login with which an agent handles its server.</summary>
internal abstract class SimDatabase(Server server, AgentOptions options, SimProcess agent) : IDatabase
{
    public Server Server => server;

    public virtual bool CanDemote => false;

    public virtual bool CanFence => true;

    public IReadOnlyList<string> StorageFolders => [];

    protected World World => server.World;

    public static SimDatabase Beside(Server server, AgentOptions options, SimProcess agent) =>
        server switch
        {
            BinlogServer binlog => new BinlogDatabase(binlog, options, agent),
            PostgreSqlServer postgres => new PostgreSqlDatabase(postgres, options, agent),
            _ => new OpenGaussDatabase((OpenGaussServer)server, options, agent),
        };

    public async Task<Instance> DescribeAsync(bool members, CancellationToken cancellationToken)
    {
        var answers = await AnswersAsync(cancellationToken);
        var instance = InstanceDescription.Begin(
            options,
            SimServerProcess.Of(server),
            options.Database.Engine,
            agent.Clock
        );
        instance.Manager = ClusterManager.ManagerNone;
        instance.Answers = answers;
        instance.Healthy = answers;
        instance.State = server.Phase switch
        {
            ServerPhase.Down => State.Down,
            ServerPhase.Starting => State.Starting,
            _ => answers ? State.Normal : State.Unknown,
        };
        Fill(instance, members);
        instance.RoleText = instance.Role.ToString();
        instance.StateText = instance.State.ToString();
        return instance;
    }

    public Task<DataIdentity> IdentifyAsync(CancellationToken cancellationToken)
    {
        var snapshot = server is BinlogServer binlog ? Engines.BinlogSnapshot.Of(binlog) : null;
        var started = (snapshot?.StartedAt ?? server.StartedAt) - DateTimeOffset.UnixEpoch;
        return Task.FromResult(
            new DataIdentity(
                snapshot?.ServerId ?? WalServer.SystemIdentifier,
                server.Port,
                server.IsResponsive ? started.Ticks / TimeSpan.TicksPerMicrosecond : null
            )
            {
                ServerNumber = server.IsResponsive ? snapshot?.ServerNumber ?? 0 : 0,
            }
        );
    }

    public Task<Setup?> InspectSetupAsync(CancellationToken cancellationToken) =>
        Task.FromResult<Setup?>(
            new()
            {
                ServesDataFolder = true,
                StartsReadOnly = server is not BinlogServer { StartsReadOnly: false },
                StartsAcknowledging = server is BinlogServer { StartsAcknowledging: true },
            }
        );

    public async Task AllowWritesAsync(CancellationToken cancellationToken)
    {
        await RequireAnswerAsync(cancellationToken);
        Tell("ends read-only mode");
        if (server is BinlogServer binlog)
        {
            binlog.SetReadOnly(false);
        }
        else
        {
            ((WalServer)server).SetDefaultReadOnly(false);
        }
    }

    public abstract Task<FollowedSource> ReadSourceAsync(CancellationToken cancellationToken);

    public virtual bool StartsReadOnly(int pid) => false;

    public virtual void BlockRestart() { }

    public virtual Task UnblockRestartAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public virtual Task RetireAsync(IActionProgress progress, CancellationToken cancellationToken) =>
        StopHardAsync(cancellationToken);

    public virtual Refusal? Check(ActRequest request) => null;

    public abstract Task ActAsync(ActRequest request, IActionProgress progress, CancellationToken cancellationToken);

    public virtual Task<LogPart?> ReadLogAsync(uint timeline, ulong from, CancellationToken cancellationToken) =>
        Task.FromResult<LogPart?>(null);

    public virtual async Task StopHardAsync(CancellationToken cancellationToken)
    {
        if (server.Phase != ServerPhase.Down)
        {
            await PauseAsync(5, 50, cancellationToken);
            Tell("kills the server");
            server.Kill();
        }
    }

    /// <summary>Starts the server on a copy of another one.</summary>
    public abstract Task InstallAsync(
        IReadOnlyList<Entry> copy,
        ActRequest request,
        IActionProgress progress,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the log of another server, as a backup tool does.</summary>
    public async Task<IReadOnlyList<Entry>> CopyAsync(Server? donor, CancellationToken cancellationToken)
    {
        var process = donor?.Listening;
        var duration = World.Scheduler.Between(300, 1500);
        server.CopiesUntil = World.Now + duration;
        await Task.Delay(duration, agent.Clock, cancellationToken);

        // The clone plugin and mariadb-backup wait for a commit that waits for a replica.
        await UntilAsync(
            () => donor is not BinlogServer { HasStuckCommit: true },
            TimeSpan.FromMinutes(5),
            cancellationToken
        );
        if (process is not { IsRunning: true } || !World.Network.Connects(server.Host, donor!.Host))
        {
            throw new ActionFailedException("The copy failed: the source cannot be reached.");
        }

        EnsureRoom();
        return [.. donor is WalServer wal ? wal.Log.Take(wal.Replayed) : donor.Log];
    }

    protected abstract void Fill(Instance instance, bool members);

    protected void Tell(string what) => World.TellChange(server.Host, server, what);

    public void EnsureRoom()
    {
        if (server.Host.IsDiskFull)
        {
            throw new IOException("No space left on device");
        }
    }

    protected Task PauseAsync(double leastMilliseconds, double mostMilliseconds, CancellationToken cancellationToken) =>
        Task.Delay(World.Scheduler.Between(leastMilliseconds, mostMilliseconds), agent.Clock, cancellationToken);

    /// <summary>Whether a query gets a response. A hung server takes the whole query timeout.</summary>
    protected async Task<bool> AnswersAsync(CancellationToken cancellationToken)
    {
        await UntilAsync(
            () => !server.Process.IsStopped || server.Process.IsDead,
            options.Database.QueryTimeout,
            cancellationToken
        );
        return server.IsResponsive;
    }

    protected async Task RequireAnswerAsync(CancellationToken cancellationToken)
    {
        if (!await AnswersAsync(cancellationToken))
        {
            throw new ActionFailedException("The server does not respond.");
        }
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (server.Phase == ServerPhase.Down)
        {
            Tell("starts the server");
            server.Start();
        }

        await UntilAsync(() => server.Phase != ServerPhase.Starting, cancellationToken);
        if (server.Phase != ServerPhase.Running)
        {
            // The manager recognizes these words of pg_ctl.
            throw new ActionFailedException("could not start server");
        }
    }

    protected async Task StopAsync(CancellationToken cancellationToken)
    {
        var process = server.Process;
        if (!process.IsDead)
        {
            Tell("stops the server");
            server.ShutDown();
        }

        if (!await UntilAsync(() => process.IsDead, cancellationToken))
        {
            throw new ActionFailedException("The server did not stop.");
        }
    }

    protected Task<bool> UntilAsync(Func<bool> holds, CancellationToken cancellationToken) =>
        UntilAsync(holds, options.Database.ActionTimeout, cancellationToken);

    protected async Task<bool> UntilAsync(Func<bool> holds, TimeSpan limit, CancellationToken cancellationToken)
    {
        var end = World.Now + limit;
        while (!holds())
        {
            if (World.Now >= end)
            {
                return false;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), agent.Clock, cancellationToken);
        }

        return true;
    }
}
