namespace Ham4Db.Election.Tests.Model;

/// <summary>A manager's requests to one agent. They can be late, repeated or lost, and they outlive their timeout.</summary>
internal sealed class ModelClient(Run run, ModelHost host, bool isForced, Func<bool> isAlive) : IVoter
{
    private const int Timeout = 1500;

    public Task<Report?> LookAsync() => CallAsync(agent => agent.LookAsync());

    public Task<Report?> PromiseAsync(long term, bool keepsLeading, Ticket ticket) =>
        CallAsync(agent => agent.PromiseAsync(term, keepsLeading, ticket));

    public Task<Report?> AssignAsync(TermRecord record, IReadOnlyList<TermRecord> earlier, long settled)
    {
        run.Judge.SeeRecord(record, isForced);
        return CallAsync(agent => agent.AssignAsync(record, earlier, settled));
    }

    public Task<Report?> LeadAsync(long term) => CallAsync(agent => agent.LeadAsync(term));

    public Task<Report?> PauseAsync(long term, TimeSpan budget, Ticket ticket) =>
        CallAsync(agent => agent.PauseAsync(term, budget, ticket));

    public Task<Report?> EnrollAsync(TermRecord record, Ticket ticket) =>
        CallAsync(agent => agent.EnrollAsync(record, ticket));

    public Task<Report?> WithdrawAsync(long charter) => CallAsync(agent => agent.WithdrawAsync(charter));

    private async Task<Report?> CallAsync(Func<Voter, Task<Report?>> request)
    {
        var response = new TaskCompletionSource<Report?>();
        run.Clock.After(Timeout, () => response.TrySetResult(null));
        if (!run.Happens(run.Habits.LostMessages))
        {
            run.Clock.Start(() => DeliverAsync(request, response, delay: 0));
        }

        if (run.Happens(run.Habits.LostMessages))
        {
            run.Clock.Start(() => DeliverAsync(request, response, delay: run.Random.Next(15_000)));
        }

        var report = await response.Task;
        await run.PassTimeAsync(isAlive);
        return report;
    }

    private async Task DeliverAsync(
        Func<Voter, Task<Report?>> request,
        TaskCompletionSource<Report?> response,
        int delay
    )
    {
        await run.Clock.DelayAsync(delay);
        await run.PassTimeAsync();
        try
        {
            var report = host is { IsCutOff: false, Agent: { } agent } ? await request(agent) : null;
            response.TrySetResult(run.Happens(run.Habits.LostMessages) ? null : report);
        }
        catch (IOException)
        {
            response.TrySetResult(null);
        }
    }
}
