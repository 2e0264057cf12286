namespace Ham4Db.Election.Tests.Model;

/// <summary>One agent process's access to its server. Time passes before and after each change, and faults strike there.</summary>
internal sealed class ModelAdapter(Run run, ModelHost host, Func<bool> isAlive) : IMemberServer
{
    private int _lookedAt = -1;

    private ModelServer Server => host.Server;

    public async Task<ServerLook> LookAsync(VoterState state)
    {
        await run.PassTimeAsync(isAlive);
        _lookedAt = Server.Process;
        if (Server.Role == ServerRole.Down)
        {
            return new(ServerRole.Down);
        }

        var log = Server.Log.Position;
        var hasRetention = run.Habits.HasRelayLogs && run.Flaw != Flaw.LostRelayLogGoesUnnoticed;
        return new(Server.Role, log)
        {
            Backlog = Server.Applied < log.Offset ? Server.Log.UpTo(Server.Applied).Position : null,
            Retention = hasRetention ? $"{Server.Boot}" : null,
        };
    }

    public Task EnrollAsync(VoterState state) => Task.CompletedTask;

    public Task WithdrawAsync(VoterState state) => Task.CompletedTask;

    public async Task SealAsync()
    {
        await run.PassTimeAsync(isAlive);
        Server.Seal();
        await ChangedAsync("sealed");
    }

    public async Task DonateAsync(TermRecord record)
    {
        await ReachAsync();
        Server.Key = -record.Term;
    }

    public Task FetchAsync(TermRecord record) =>
        ChangeAsync("fetches", () => Server.Link(record.Donor!.Name, -record.Term, acknowledges: false));

    public Task LeadAsync(TermRecord record) => ChangeAsync($"leads {record.Term}", () => Server.Lead(record));

    public async Task<bool> IsReplicatedAsync(TermRecord record)
    {
        await ReachAsync();
        return Server.IsReplicated();
    }

    public Task OpenAsync(TermRecord record) => ChangeAsync("opens", Server.Open);

    public Task PauseAsync(TermRecord record) => ChangeAsync("pauses", Server.Pause);

    public async Task<SourceLook?> AskSourceAsync(TermRecord record)
    {
        await run.PassTimeAsync(isAlive);
        var source = run[record.Primary].Server;
        if (!run.AreConnected(host.Name, record.Primary) || source.LedTerm != record.Term)
        {
            return null;
        }

        var log = run.Flaw == Flaw.SourceOmitsWaitingCommits ? source.Committed : source.Log;
        var response = new SourceLook(log.Position, CanBeFollowed: true);
        await run.PassTimeAsync(isAlive);
        return response;
    }

    public Task FollowAsync(TermRecord record, ReplicaRoute route)
    {
        var acknowledges = record.Rules.AcknowledgersOf(record.Primary).Contains(host.Name);
        return ChangeAsync($"follows {record.Term}", () => Server.Link(record.Primary, record.Term, acknowledges));
    }

    public async Task RebuildAsync(TermRecord record, CancellationToken cancellationToken)
    {
        var source = run[record.Primary].Server;
        var copy = source.LedTerm == record.Term ? source.Committed : throw new IOException("The source has changed.");
        await run.Clock.DelayAsync(run.Random.Next(1500), isAlive);
        cancellationToken.ThrowIfCancellationRequested();

        // What only the old data had is exported, so a commit that the source has lost meanwhile is no loss here.
        var hasSourceLostIt = !source.Log.Contains(copy);
        Server.Replace(copy, key: 0);
        Server.Start();
        run.Rebuilds++;
        if (hasSourceLostIt)
        {
            run.Judge.SeeFault();
        }

        run.Judge.SeeRebuild();
        await ChangedAsync("was rebuilt");
    }

    private async Task ChangeAsync(string what, Action change)
    {
        await ReachAsync();
        change();
        await ChangedAsync(what);
    }

    private Task ChangedAsync(string what)
    {
        run.Say($"{host.Name} {what}, at {Server.Log}");
        run.TemptFate(host);
        return run.PassTimeAsync(isAlive);
    }

    private async Task ReachAsync()
    {
        await run.PassTimeAsync(isAlive);
        if (Server.Role == ServerRole.Down || (Server.Process != _lookedAt && run.Flaw != Flaw.LeadsAnotherProcess))
        {
            throw new IOException("The connection was lost.");
        }
    }
}
