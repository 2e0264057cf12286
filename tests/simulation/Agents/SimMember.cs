extern alias Agent;

using Agent::Ham4Db.Agent.Elections;
using Ham4Db.Election;
using Ham4Db.Election.Agents;
using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Agents;

/// <summary>Takes the place of the statements with which an agent carries out elections on its server.</summary>
internal abstract class SimMember(Server server, SimProcess agent, Func<bool> isHalfBuilt) : IElectedServer
{
    protected static readonly TimeSpan StatementTimeout = TimeSpan.FromSeconds(3);

    private SimProcess? _lookedAt;

    public bool CanRebuild => false;

    protected World World => server.World;

    protected string ProcessName => $"{server.Host.Boots} {server.Process.Id}";

    protected string Name => $"{server.Key()}";

    public static SimMember Beside(Server server, SimProcess agent, Func<bool> isHalfBuilt) =>
        server switch
        {
            BinlogServer binlog => new BinlogMember(binlog, agent, isHalfBuilt),
            PostgreSqlServer postgres => new PostgreSqlMember(postgres, agent, isHalfBuilt),
            _ => new OpenGaussMember((OpenGaussServer)server, agent, isHalfBuilt),
        };

    public virtual Task<string?> WhyNotEnrollAsync() => Task.FromResult<string?>(null);

    public virtual void ForgetData() { }

    public async Task<ServerLook> LookAsync(VoterState state)
    {
        if (server.Phase == ServerPhase.Down && !isHalfBuilt())
        {
            WhileDown(state);
        }

        if (isHalfBuilt() || !await AnswersAsync())
        {
            return new(ServerRole.Down);
        }

        server.IsOwedStart = false;
        _lookedAt = server.Process;
        return Look(state) with { Process = ProcessName };
    }

    public abstract Task EnrollAsync(VoterState state);

    public abstract Task WithdrawAsync(VoterState state);

    public abstract Task SealAsync();

    public abstract Task DonateAsync(TermRecord record);

    public abstract Task FetchAsync(TermRecord record);

    public abstract Task LeadAsync(TermRecord record);

    public abstract Task<bool> IsReplicatedAsync(TermRecord record);

    public abstract Task OpenAsync(TermRecord record);

    public abstract Task PauseAsync(TermRecord record);

    public abstract Task FollowAsync(TermRecord record, ReplicaRoute route);

    public async Task<SourceLook?> AskSourceAsync(TermRecord record)
    {
        var source = World.Find(record.Rules.Find(record.Primary)!.Host)!;
        agent.Connections.Remove(source.Process);
        var call = new Call<SourceLook?>(World.Network, agent, source) { IsRead = true };
        var reply = await call.SendAsync(answer => answer(Answer()), StatementTimeout, CancellationToken.None);
        return reply.Value;

        SourceLook? Answer() =>
            source.LedTerm == record.Term
                ? new(new(record.Term, source.Log.Count), CanFollow(source, record), IsOpen(source, record))
                : null;
    }

    public Task RebuildAsync(TermRecord record, CancellationToken cancellationToken) =>
        throw new NotSimulatedException("A rebuild by the agent");

    protected abstract ServerLook Look(VoterState state);

    protected abstract bool CanFollow(Server source, TermRecord record);

    protected virtual bool IsOpen(Server source, TermRecord record) =>
        source.IsWritable
        && source.Senders.Links.Exists(link => source is WalServer wal ? wal.WaitsFor(link) : link.Acknowledges);

    protected virtual void WhileDown(VoterState state)
    {
        if (server.IsOwedStart)
        {
            server.Start();
        }
    }

    protected static string HostOf(TermRecord record, ReplicaRoute route) =>
        route.Source is { } address ? address[..address.LastIndexOf(':')] : record.Rules.Find(record.Primary)!.Host;

    /// <summary>Whether a statement gets a response. The agent sees a suspension without asking.</summary>
    protected async Task<bool> AnswersAsync()
    {
        await PauseAsync(0.3, 3);
        await UntilAsync(
            () => !server.Process.IsStopped || server.Process.IsDead || server.Process.IsSignaled,
            StatementTimeout
        );
        return server.IsResponsive;
    }

    /// <summary>Runs statements on the process that the last look saw.</summary>
    protected async Task ChangeAsync(string? what, Action change)
    {
        if (!await AnswersAsync() || server.Process != _lookedAt)
        {
            throw new IOException("The connection to the server has ended.");
        }

        if (what is not null)
        {
            World.TellChange(server.Host, server, what);
        }

        change();
    }

    /// <summary>Lets a seal act on whichever process runs.</summary>
    protected void Reconnect() => _lookedAt = server.Process;

    protected async Task RestartAsync(bool isOrderly)
    {
        var process = server.Process;
        server.IsOwedStart = true;
        World.TellChange(
            server.Host,
            server,
            isOrderly ? "restarts the server to seal it" : "kills the server to seal it"
        );
        if (isOrderly)
        {
            server.ShutDown();
            await UntilAsync(() => process.IsDead, StatementTimeout);
        }

        process.Kill();
        await PauseAsync(5, 50);
    }

    protected Task PauseAsync(double leastMilliseconds, double mostMilliseconds) =>
        Task.Delay(World.Scheduler.Between(leastMilliseconds, mostMilliseconds), agent.Clock, CancellationToken.None);

    protected async Task<bool> UntilAsync(Func<bool> holds, TimeSpan limit)
    {
        var end = World.Now + limit;
        while (!holds() && World.Now < end)
        {
            await PauseAsync(10, 20);
        }

        return holds();
    }
}
