using Ham4Db.Core.Determinism;

namespace Ham4Db.Election.Tests.Real;

/// <summary>The real <see cref="Voter"/> of a real server, in this process. Its file outlives it.</summary>
internal sealed class RealAgent(RealHost host) : IVoter
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly List<Task> _requests = [];
    private VoterState _file = new() { Id = host.Name };
    private Voter? _voter;
    private Task _loop = Task.CompletedTask;

    public void Start()
    {
        if (_voter is null)
        {
            var voter = new Voter(host.Name, _file, StoreAsync, host.Adapter, TimeProvider.System, Guid.NewGuid());
            _voter = voter;
            _loop = Task.Run(() => WorkAsync(voter));
        }
    }

    /// <summary>These servers are enrolled without a link, which would count as an operator's stop.</summary>
    public async Task ForgetRouteAsync()
    {
        await StopAsync();
        _file = _file with { Process = null, Route = ReplicaRoute.Direct };
        Start();
    }

    /// <summary>Ends it between two steps. Only the model interrupts a step.</summary>
    public async Task StopAsync()
    {
        Voter? voter;
        lock (_requests)
        {
            (voter, _voter) = (_voter, null);
        }

        await Task.WhenAll([_loop, .. _requests]);
        voter?.Dispose();
        await host.EndAdapterAsync();
    }

    public Task<Report?> LookAsync() => CallAsync(voter => voter.LookAsync());

    public Task<Report?> PromiseAsync(long term, bool keepsLeading, Ticket ticket) =>
        CallAsync(voter => voter.PromiseAsync(term, keepsLeading, ticket));

    public Task<Report?> AssignAsync(TermRecord record, IReadOnlyList<TermRecord> earlier, long settled) =>
        CallAsync(voter => voter.AssignAsync(record, earlier, settled));

    public Task<Report?> LeadAsync(long term) => CallAsync(voter => voter.LeadAsync(term));

    public Task<Report?> PauseAsync(long term, TimeSpan budget, Ticket ticket) =>
        CallAsync(voter => voter.PauseAsync(term, budget, ticket));

    public Task<Report?> EnrollAsync(TermRecord record, Ticket ticket) =>
        CallAsync(voter => voter.EnrollAsync(record, ticket));

    public Task<Report?> WithdrawAsync(long charter) => CallAsync(voter => voter.WithdrawAsync(charter));

    private Task StoreAsync(VoterState state)
    {
        if ((_file.Promised, _file.Duty, _file.Acted) != (state.Promised, state.Duty, state.Acted))
        {
            Transcript.Say(
                $"{host.Name} stores promised {state.Promised}, {state.Duty} {state.Acted}, debt {state.Debt}"
            );
        }

        _file = state;
        return Task.CompletedTask;
    }

    private async Task WorkAsync(Voter voter)
    {
        while (_voter == voter)
        {
            await TryAsync(async () =>
            {
                await voter.WorkAsync();
                return null;
            });
            await Task.Delay(50);
        }
    }

    // A request continues after its caller has given up.
    private async Task<Report?> CallAsync(Func<Voter, Task<Report?>> request)
    {
        Task<Report?> response;
        lock (_requests)
        {
            if (_voter is not { } voter)
            {
                return null;
            }

            response = Task.Run(() => TryAsync(() => request(voter)));
            _requests.RemoveAll(earlier => earlier.IsCompletedSuccessfully);
            _requests.Add(response);
        }

        return await response.EndsWithinAsync(RequestTimeout, TimeProvider.System) ? await response : null;
    }

    private async Task<Report?> TryAsync(Func<Task<Report?>> step)
    {
        try
        {
            return await step();
        }
        catch (Exception e) when (Eventually.IsRefusal(e))
        {
            Transcript.Say($"{host.Name} fails a step: {e.Message}");
            return null;
        }
    }
}
