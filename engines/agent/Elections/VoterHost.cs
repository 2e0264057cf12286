using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Election;
using Ham4Db.Election.Agents;

namespace Ham4Db.Agent.Elections;

/// <summary>Runs the agent's <see cref="Voter"/>, and hands it the managers' requests.</summary>
internal sealed class VoterHost(
    AgentOptions options,
    VoterFile file,
    PauseFile pause,
    WriteLease lease,
    TimeProvider time,
    Random random,
    ILogger logger,
    IElectedServer? server = null
) : BackgroundService
{
    private static readonly TimeSpan BusyTick = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan IdleTick = TimeSpan.FromMilliseconds(500);

    // A manager that reaches the agent renews the lease within this time, unless it is replacing the server.
    private static readonly TimeSpan LongestSuspension = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly LinkAdoption? _adoption = server is null ? null : new(file, server, time, logger);
    private TaskCompletionSource _news = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Voter? _voter;
    private string? _problem;
    private (long Since, long Latest)? _askedWhileSuspended;

    private string? JoinedAs => options.HostFolder.Length > 0 ? options.AdvertisedAddress : null;

    // A host that has joined under a new name, such as a clone, has the promises and the identity of another member.
    private bool IsRenamed => JoinedAs is { } name && file.Stored?.JoinedAs is { } former && former != name;

    /// <exception cref="RpcException">The request cannot be read, or has failed.</exception>
    public async Task<BallotAnswer> VoteAsync(Ballot ballot)
    {
        if (server is null)
        {
            throw new RpcException(new Status(StatusCode.Unimplemented, "This engine holds no elections."));
        }

        var request = Parse(ballot);
        try
        {
            Meet(ballot);
            if (ballot.Link is { } sent)
            {
                await _adoption!.OfferAsync(new(sent.User, sent.Password, sent.Tls.ToDictionary()));
            }

            var voter = FindVoter()!;
            await LeaveIfPausedAsync(voter);
            await EndSuspensionAsync(voter);
            var report = request.Kind == VoteKind.Enroll && pause.IsActive ? null : await request.SendToAsync(voter);
            if (report is null)
            {
                return new();
            }

            var problem = report.IsEnrolled ? _problem ?? report.Problem : await server.WhyNotEnrollAsync();
            var json = JsonSerializer.SerializeToUtf8Bytes(
                report with
                {
                    Problem = problem,
                },
                ElectionJson.Default.Report
            );
            return new() { Report = ByteString.CopyFrom(json) };
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Report(exception.Message);
            throw new RpcException(new Status(StatusCode.Unavailable, exception.Message));
        }
        finally
        {
            if (request.Kind != VoteKind.Look)
            {
                Wake();
            }
        }
    }

    /// <summary>Runs an action that replaces the server's data, unless the cluster needs that data.</summary>
    /// <param name="replace">The action. It is told whether a rewind is safe.</param>
    /// <exception cref="ActionFailedException">It does.</exception>
    public async Task ReplaceDataAsync(Func<bool, Task> replace)
    {
        if (FindVoter() is not { } voter)
        {
            await replace(true);
        }
        else if (!await voter.TryReplaceDataAsync(ReplaceAsync))
        {
            throw new ActionFailedException("An election needs this server's data. Nothing was changed.");
        }

        Wake();

        async Task ReplaceAsync(bool mayRewind)
        {
            await server!.AwaitStartAsync();
            await replace(mayRewind);
            server.ForgetData();
        }
    }

    /// <summary>Gives the server back to its operator if the cluster is paused.</summary>
    public Task LeaveIfPausedAsync() => FindVoter() is { } voter ? LeaveIfPausedAsync(voter) : Task.CompletedTask;

    /// <summary>Gives the server back to its operator, because its host no longer belongs to the cluster.</summary>
    public async Task ResignAsync()
    {
        try
        {
            await (FindVoter()?.ResignAsync() ?? Task.CompletedTask);
            Wake();
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The next heartbeat repeats this.
            Report(exception.Message);
        }
    }

    public override void Dispose()
    {
        _voter?.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (server is not null)
        {
            var news = Volatile.Read(ref _news).Task;
            var isNeeded = file.Stored?.State is { IsEnrolled: true } or { OwesSettings: true };
            var pace = isNeeded ? await StepAsync(FindVoter()!) : Timeout.InfiniteTimeSpan;
            using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
            await await Task.WhenAny(news, Task.Delay(pace, time, waiting.Token));
#pragma warning disable MA0042 // CancelAsync would continue on another thread, which the simulator cannot order.
            waiting.Cancel();
#pragma warning restore MA0042
        }
    }

    private static VoteRequest Parse(Ballot ballot)
    {
        try
        {
            return ballot.Member.Length > 0
                ? JsonSerializer.Deserialize(ballot.Request.Span, ElectionJson.Default.VoteRequest)
                    ?? throw new JsonException("It is empty.")
                : throw new JsonException("It names no member.");
        }
        catch (JsonException exception)
        {
            throw new RpcException(
                new Status(StatusCode.InvalidArgument, $"The ballot cannot be read: {exception.Message}")
            );
        }
    }

    private async Task<TimeSpan> StepAsync(Voter voter)
    {
        try
        {
            await LeaveIfPausedAsync(voter);
            await (IsRenamed ? voter.ResignAsync() : Task.CompletedTask);
            var isBusy = await voter.WorkAsync();
            _problem = null;
            return isBusy ? BusyTick : IdleTick;
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // No failure may end the loop, because nothing else makes the server replicate or accept writes.
            Report(exception.Message);
            return IdleTick;
        }
    }

    private Task LeaveIfPausedAsync(Voter voter) =>
        pause.IsActive && file.Stored is { State: { IsEnrolled: true } state }
            ? voter.WithdrawAsync(state.Charter.Number)
            : Task.CompletedTask;

    // A suspended server shows no log, and an election may be waiting for exactly that log.
    private async Task EndSuspensionAsync(Voter voter)
    {
        var now = time.GetTimestamp();
        var since =
            _askedWhileSuspended is var (first, latest) && time.GetElapsedTime(latest) < LongestSuspension
                ? first
                : now;
        _askedWhileSuspended = file.IsEnrolled && lease.State.IsSuspended ? (since, now) : null;
        if (_askedWhileSuspended is not null && time.GetElapsedTime(since) >= LongestSuspension)
        {
            _askedWhileSuspended = null;
            await voter.StepDownAsync();
        }
    }

    private void Meet(Ballot ballot)
    {
        lock (_lock)
        {
            // Under elections, another name means another address of the same server, which must not vote twice.
            if (file.Stored is { } known && known.Member != ballot.Member)
            {
                _voter = known.State.IsEnrolled
                    ? throw new InvalidOperationException(
                        $"This server votes as {known.Member}, and not as {ballot.Member}."
                    )
                    : null;
            }

            if (IsRenamed && !file.IsEnrolled)
            {
                _voter = null;
                file.Change(stored => stored! with { State = stored.State with { Id = NewId() }, JoinedAs = null });
            }

            file.Change(stored =>
                stored is null
                    ? new(StoredVoter.CurrentFormat, ballot.Member, new() { Id = NewId() }, Link: null)
                    : stored with
                    {
                        Member = ballot.Member,
                    }
            );
            file.Change(stored => stored! with { JoinedAs = stored.JoinedAs ?? JoinedAs });
        }
    }

    private string NewId() => random.GetHexString(16, lowercase: true);

    private Voter? FindVoter()
    {
        lock (_lock)
        {
            return server is null || file.Stored is not { } stored
                ? null
                : _voter ??= new(
                    stored.Member,
                    stored.State,
                    StoreAsync,
                    server,
                    time,
                    Guid.Parse(random.GetHexString(32))
                );
        }
    }

    private Task StoreAsync(VoterState state)
    {
        var before = file.Stored!.State;
        file.Change(stored => stored! with { State = state });
        if (state.IsEnrolled != before.IsEnrolled)
        {
            Log.Enrollment(logger, state.IsEnrolled ? "begins" : "ceases");
        }
        else if ((state.Promised, state.Duty, state.Acted) != (before.Promised, before.Duty, before.Acted))
        {
            Log.Duty(logger, state.Promised, state.Duty, state.Acted);
        }

        return Task.CompletedTask;
    }

    private void Wake() =>
        Interlocked.Exchange(ref _news, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    private void Report(string problem)
    {
        if (problem != _problem)
        {
            Log.ElectionStepFailed(logger, problem);
        }

        _problem = problem;
    }
}
