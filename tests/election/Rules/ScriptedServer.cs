namespace Ham4Db.Election.Tests.Rules;

/// <summary>Shows the state that a test gives it, and lists the changes that it was asked for.</summary>
internal sealed class ScriptedServer(ServerRole role, Position log) : IMemberServer
{
    private ServerRole _role = role;

    public List<string> Changes { get; } = [];

    public SourceLook? Source { get; init; }

    public Position? Backlog { get; init; }

    public string? Retention { get; init; }

    /// <summary>The route of its latest link.</summary>
    public ReplicaRoute? Route { get; private set; }

    /// <summary>Starts replication behind the agent's back.</summary>
    public void Start(ReplicaRoute route) => (_role, Route) = (ServerRole.Following, route);

    public Task<ServerLook> LookAsync(VoterState state) =>
        Task.FromResult(
            new ServerLook(_role, log)
            {
                Backlog = Backlog,
                Retention = Retention,
                Route = Route,
            }
        );

    public Task EnrollAsync(VoterState state) => Task.CompletedTask;

    public Task WithdrawAsync(VoterState state) => Task.CompletedTask;

    public Task SealAsync() => ChangeAsync("seal", ServerRole.Inert);

    public Task DonateAsync(TermRecord record) => ChangeAsync("donate", _role);

    public Task FetchAsync(TermRecord record) => ChangeAsync("fetch", ServerRole.Following);

    public Task LeadAsync(TermRecord record) => ChangeAsync("lead", ServerRole.Leading);

    public Task<bool> IsReplicatedAsync(TermRecord record) => Task.FromResult(true);

    public Task OpenAsync(TermRecord record) => ChangeAsync("open", ServerRole.Open);

    public Task PauseAsync(TermRecord record) => ChangeAsync("pause", ServerRole.Leading);

    public Task<SourceLook?> AskSourceAsync(TermRecord record) => Task.FromResult(Source);

    public Task FollowAsync(TermRecord record, ReplicaRoute route)
    {
        Route = route;
        return ChangeAsync("follow", ServerRole.Following);
    }

    public Task RebuildAsync(TermRecord record, CancellationToken cancellationToken) => ChangeAsync("rebuild", _role);

    private Task ChangeAsync(string name, ServerRole next)
    {
        Changes.Add(name);
        _role = next;
        return Task.CompletedTask;
    }
}
