using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Election;
using Ham4Db.Election.Agents;
using Ham4Db.ElectionServers;

namespace Ham4Db.Agent.Elections;

/// <summary>Connects an engine's adapter to this host: its process, its files and the account that the managers have sent.</summary>
internal abstract class ElectedServer(
    AgentOptions options,
    VoterFile file,
    OperationDesk desk,
    ServerProcess process,
    ILogger logger
) : IElectedServer, IServerHost, IAsyncDisposable
{
    // The agent may die between the kill of a seal and the start that follows.
    private readonly string _owedStart = Path.Combine(options.StateFolder, "owes-start");
    private (string Member, StoredLink? Link, IMemberServer Adapter)? _current;

    private string? _problem;
    private Task _starting = Task.CompletedTask;

    public bool CanRebuild => false;

    /// <remarks>A container can lose unflushed data too, and shares its kernel's ID.</remarks>
    public string BootId { get; } =
        $"{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()}.{ProcessTable.Find(1)?.StartTicks}";

    public string ProcessName => $"{BootId} {process.Identify()}";

    /// <inheritdoc/>
    public int? ProcessId => process.Read().Process is { Alive: true } running ? running.Pid : null;

    protected bool IsStarting => !_starting.IsCompleted;

    protected IMemberServer Adapter => _current?.Adapter ?? throw new IOException("The server has not been looked at.");

    private bool IsSuspended => process.Read().Process is { Alive: true, State: "T" };

    public async Task<ServerLook> LookAsync(VoterState state)
    {
        await ConnectAsync();
        if (desk.State.HalfBuiltBy is not null || IsSuspended)
        {
            return new(ServerRole.Down);
        }

        if (ProcessId is null)
        {
            await WhileDownAsync(state);
            await (File.Exists(_owedStart) && state.IsEnrolled ? StartAsync() : Task.CompletedTask);
            return new(ServerRole.Down);
        }

        var look = Review(state, await Adapter.LookAsync(state));
        if (look.Problem is { } problem && problem != _problem)
        {
            Log.ElectionStepFailed(logger, problem);
        }

        _problem = look.Problem;
        if (look.Role != ServerRole.Down && File.Exists(_owedStart))
        {
            File.Delete(_owedStart);
        }

        // The followers get a new password with the links of a new term.
        return look with
        {
            NeedsRenewal = look.NeedsRenewal || file.Stored!.OutdatedTerm == state.Acted,
        };
    }

    public abstract Task<string?> WhyNotEnrollAsync();

    public virtual Task<bool> AcceptsAsync(StoredLink link, VoterState state) => Task.FromResult(true);

    public abstract Task EnrollAsync(VoterState state);

    public abstract Task WithdrawAsync(VoterState state);

    public virtual async Task SealAsync()
    {
        await ConnectAsync();
        if (IsSuspended)
        {
            await KillAsync();
            await StartAsync();
        }
        else if (desk.State.HalfBuiltBy is null)
        {
            await Adapter.SealAsync();
        }
    }

    public Task DonateAsync(TermRecord record) => Adapter.DonateAsync(record);

    public Task FetchAsync(TermRecord record) => Adapter.FetchAsync(record);

    public Task LeadAsync(TermRecord record) => Adapter.LeadAsync(record);

    public Task<bool> IsReplicatedAsync(TermRecord record) => Adapter.IsReplicatedAsync(record);

    public Task OpenAsync(TermRecord record) => Adapter.OpenAsync(record);

    public Task PauseAsync(TermRecord record) => Adapter.PauseAsync(record);

    public Task<SourceLook?> AskSourceAsync(TermRecord record) => Adapter.AskSourceAsync(record);

    public Task FollowAsync(TermRecord record, ReplicaRoute route) => Adapter.FollowAsync(record, route);

    public Task RebuildAsync(TermRecord record, CancellationToken cancellationToken) =>
        throw new NotSupportedException("The managers rebuild servers.");

    public Task RebuildAsync(Member source, CancellationToken cancellationToken) =>
        throw new NotSupportedException("The managers rebuild servers.");

    /// <summary>Forgets what was noted about data that has been replaced.</summary>
    public virtual void ForgetData() { }

    public Task<bool> StopAsync(TimeSpan timeout)
    {
        OweStart();
        return StopServerAsync(timeout);
    }

    public Task KillAsync()
    {
        OweStart();
        Log.KilledToSeal(logger);
        return KillServerAsync();
    }

    public Task StartAsync()
    {
        if (_starting.IsCompleted)
        {
            _starting = Task.Run(StartOnceAsync);
        }

        return Task.CompletedTask;
    }

    // A start that has failed must not prevent the rebuild that repairs the server.
    public Task AwaitStartAsync() => Task.WhenAny(_starting);

    public async ValueTask DisposeAsync()
    {
        if (_current?.Adapter is IAsyncDisposable adapter)
        {
            await adapter.DisposeAsync();
        }
    }

    protected abstract Task<IMemberServer> CreateAdapterAsync(string member, StoredLink link);

    protected abstract Task<bool> StopServerAsync(TimeSpan timeout);

    protected abstract Task KillServerAsync();

    protected abstract Task StartServerAsync();

    protected virtual Task WhileDownAsync(VoterState state) => Task.CompletedTask;

    protected virtual ServerLook Review(VoterState state, ServerLook look) => look;

    protected async Task ConnectAsync()
    {
        var stored = file.Stored!;
        if (_current is null || (_current.Value.Member, _current.Value.Link) != (stored.Member, stored.Link))
        {
            await DisposeAsync();
            var link = stored.Link ?? new("", "", new Dictionary<string, string>());
            _current = (stored.Member, stored.Link, await CreateAdapterAsync(stored.Member, link));
        }
    }

    private void OweStart()
    {
        try
        {
            DurableFile.Write(_owedStart, []);
        }
        catch (IOException)
        {
            // A full disk must not prevent a seal.
        }
    }

    // A server that does not start is left to its operator, as after any other failed start.
    private async Task StartOnceAsync()
    {
        try
        {
            await StartServerAsync();
        }
        catch (Exception exception)
            when (exception is ActionFailedException or IOException or UnauthorizedAccessException)
        {
            Log.ElectionStepFailed(logger, exception.Message);
            File.Delete(_owedStart);
        }
    }
}
