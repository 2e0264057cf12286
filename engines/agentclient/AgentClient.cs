using System.Collections.Concurrent;
using Grpc.Core;
using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Determinism;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Agents;

/// <summary>
/// Speaks to the agents beside databases. Safe for concurrent use; keeps one connection to each agent. Everything is bounded in time.
/// All methods throw <see cref="InstanceUnreachableException"/> when an agent cannot be reached, does not answer in time or refuses our credentials,
/// and <see cref="InstanceOperationException"/> when it refuses what is asked: an older epoch among others.
/// </summary>
/// <param name="options">Settings.</param>
public sealed class AgentClient(AgentClientOptions options) : IDisposable
{
    // No manager counts this far, and the epoch has to stay exact in JSON.
    private const ulong HighestEpoch = 1UL << 52;

    // A stream that has lost the end of its action looks like a slow action, so the agent is asked again.
    private static readonly TimeSpan LongestWatch = TimeSpan.FromSeconds(10);

    private readonly AgentChannels _channels = new(options);
    private readonly ConcurrentDictionary<string, long> _epochs = new(StringComparer.Ordinal);

    /// <summary>Everything about the instance beside an agent, as it is now. That the database is down is an answer, not an exception.</summary>
    /// <param name="agent">The agent.</param>
    /// <param name="members">Ask the cluster's own tools for its members too; these reach to other hosts and take longer.</param>
    /// <param name="timeout">Bound, connecting included.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public Task<Instance> DescribeAsync(
        AgentAddress agent,
        bool members,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) =>
                client.DescribeAsync(new DescribeRequest { Members = members }, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>The same, but a database that has been silent for as long as <paramref name="patience"/> is not waited for: the agent says that it does not answer.</summary>
    public Task<Instance> DescribeAsync(
        AgentAddress agent,
        TimeSpan patience,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) =>
                client
                    .DescribeAsync(
                        new DescribeRequest { PatienceMs = (uint)patience.TotalMilliseconds },
                        cancellationToken: call
                    )
                    .ResponseAsync,
            cancellationToken
        );

    /// <summary>Tests whether the instance could start with its current files and log in to a source; null if the agent cannot tell.</summary>
    public async Task<NextStart?> CheckStartAsync(
        AgentAddress agent,
        InstanceKey source,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var request = new DescribeRequest
        {
            CheckStart = true,
            SourceHost = source.Host,
            SourcePort = source.Port,
        };
        var instance = await CallAsync(
            agent,
            timeout,
            (client, call) => client.DescribeAsync(request, cancellationToken: call).ResponseAsync,
            cancellationToken
        );
        return instance.NextStart;
    }

    /// <summary>Describes an instance together with its data directory.</summary>
    public Task<Instance> InspectAsync(AgentAddress agent, TimeSpan timeout, CancellationToken cancellationToken) =>
        CallAsync(
            agent,
            timeout,
            (client, call) =>
                client.DescribeAsync(new DescribeRequest { InspectData = true }, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Describes an instance together with what the protection of its cluster depends on.</summary>
    public Task<Instance> InspectSetupAsync(
        AgentAddress agent,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) =>
                client
                    .DescribeAsync(new DescribeRequest { InspectSetup = true }, cancellationToken: call)
                    .ResponseAsync,
            cancellationToken
        );

    /// <summary>Why the agent's data directory may not be the member's; null if it is.</summary>
    public async Task<string?> FindIdentityProblemAsync(
        AgentAddress agent,
        MemberIdentity member,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var request = new DescribeRequest { InspectData = true, Member = member };
        var host = await CallAsync(
            agent,
            timeout,
            (client, call) => client.DescribeAsync(request, cancellationToken: call).ResponseAsync,
            cancellationToken
        );
        return member.FindProblem(host);
    }

    /// <summary>Obtains a ticket with which another agent can download one backup.</summary>
    public Task<BackupOffer> OfferBackupAsync(
        AgentAddress agent,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.OfferBackupAsync(new BackupRequest(), cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Offers an agent the term of its cluster, or only reads if there is no content.</summary>
    /// <returns>The term that the agent has.</returns>
    public Task<KeptTerm> KeepTermAsync(
        AgentAddress agent,
        KeptTerm term,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.KeepTermAsync(term, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Sends an agent one request of an election.</summary>
    public Task<BallotAnswer> VoteAsync(
        AgentAddress agent,
        Ballot ballot,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.VoteAsync(ballot, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Offers an agent the start or the end of a pause, or only reads if there is no content.</summary>
    /// <returns>The one that the agent has.</returns>
    public Task<KeptPause> KeepPauseAsync(
        AgentAddress agent,
        KeptPause pause,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.KeepPauseAsync(pause, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Reads the agent's latest log entries.</summary>
    public Task<OwnLog> ReadOwnLogAsync(AgentAddress agent, TimeSpan timeout, CancellationToken cancellationToken) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.ReadOwnLogAsync(new(), cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Asks a replica's agent for how long the primary's agent has not tried to renew its write lease.</summary>
    public Task<LeaseSilence> ReadLeaseSilenceAsync(
        AgentAddress agent,
        InstanceKey primary,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) =>
                client
                    .ReadLeaseSilenceAsync(new() { Primary = primary.ToString() }, cancellationToken: call)
                    .ResponseAsync,
            cancellationToken
        );

    /// <summary>Ends a write lease that a manager withholds.</summary>
    public Task<Revocation> RevokeLeaseAsync(
        AgentAddress agent,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.RevokeLeaseAsync(new(), cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>The exports and the old data on an agent's host.</summary>
    public Task<KeptDataList> ListKeptDataAsync(
        AgentAddress agent,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.ListKeptDataAsync(new(), cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Lets an agent delete exports or old data after a time.</summary>
    public Task<KeptDataList> AcknowledgeKeptDataAsync(
        AgentAddress agent,
        KeptDataAcknowledgment request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.AcknowledgeKeptDataAsync(request, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Has an agent apply the fault of a drill, which the agent later undoes.</summary>
    public Task<DrillAnswer> DrillAsync(
        AgentAddress agent,
        DrillRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.DrillAsync(request, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Takes one step of the setup on a joined host.</summary>
    public Task<SetupAnswer> SetUpAsync(
        AgentAddress agent,
        SetupRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.SetUpAsync(request, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>Takes a step with a lease; null from an agent that is too old to know leases.</summary>
    public async Task<LeaseState?> LeaseAsync(
        AgentAddress agent,
        LeaseRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await CallAsync(
                agent,
                timeout,
                (client, call) => client.LeaseAsync(request, cancellationToken: call).ResponseAsync,
                cancellationToken
            );
        }
        catch (InstanceOperationException exception)
            when (exception.InnerException is RpcException { StatusCode: StatusCode.Unimplemented })
        {
            return null;
        }
    }

    /// <summary>Begins an action, or tells what became of it when its operation id is known there already: the same id is never done twice.</summary>
    /// <param name="agent">The agent.</param>
    /// <param name="request">What to do; answers when it has ended or after its <c>wait_ms</c>.</param>
    /// <param name="timeout">Bound; longer than <c>wait_ms</c>.</param>
    /// <param name="cancellationToken">Gives up; the agent goes on.</param>
    public Task<Operation> BeginAsync(
        AgentAddress agent,
        ActRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) => client.ActAsync(request, cancellationToken: call).ResponseAsync,
            cancellationToken
        );

    /// <summary>What became of an action; null when the agent knows no such id.</summary>
    public async Task<Operation?> FindAsync(
        AgentAddress agent,
        string operationId,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await CallAsync(
                agent,
                timeout,
                (client, call) =>
                    client
                        .GetOperationAsync(new OperationRequest { OperationId = operationId }, cancellationToken: call)
                        .ResponseAsync,
                cancellationToken
            );
        }
        catch (InstanceOperationException exception)
            when (exception.InnerException is RpcException { StatusCode: StatusCode.NotFound })
        {
            return null;
        }
    }

    /// <summary>
    /// Does an action and waits for its end. An agent that goes away after it has begun is asked again by the same id, which is not done twice and,
    /// where its end interrupted it, is repeated.
    /// </summary>
    /// <param name="agent">The agent.</param>
    /// <param name="request">What to do.</param>
    /// <param name="timeout">Bound for all of it.</param>
    /// <param name="progress">Receives each change; null for no reports.</param>
    /// <param name="cancellationToken">Gives up; the agent goes on.</param>
    /// <returns>The operation, which has succeeded.</returns>
    /// <exception cref="InstanceOperationException">It was refused, has failed, or has not ended in time and goes on.</exception>
    public async Task<Operation> ActAsync(
        AgentAddress agent,
        ActRequest request,
        TimeSpan timeout,
        IProgress<Operation>? progress,
        CancellationToken cancellationToken
    )
    {
        var started = options.Time.GetTimestamp();
        TimeSpan Left() => timeout - options.Time.GetElapsedTime(started);

        var asked = new ActRequest(request) { WaitMs = 0 };
        Operation? last = null;
        while (true)
        {
            try
            {
                last = await BeginAsync(agent, asked, Shorter(Left(), options.QuestionTimeout), cancellationToken);
                progress?.Report(last);
                if (last.Status == OperationStatus.OperationRunning)
                {
                    var watch = Shorter(Left(), LongestWatch);
                    last = await WatchAsync(agent, request.OperationId, watch, progress, cancellationToken) ?? last;
                }
                if (last.Status == OperationStatus.OperationSucceeded)
                {
                    return last;
                }
                if (last.Status == OperationStatus.OperationFailed)
                {
                    throw new InstanceOperationException(
                        $"The agent at {agent} failed to run {NameOf(last)}: {AgentFailures.Clean(last.Message)}"
                    )
                    {
                        MayStillHappen = last.MayStillHappen,
                    };
                }
            }
            catch (InstanceUnreachableException exception)
                when (last is not null
                    && exception.Failure.Kind is not (ProbeFailureKind.AccessDenied or ProbeFailureKind.NotAllowed)
                    && (Left() > TimeSpan.Zero || exception.Failure.Kind is ProbeFailureKind.Timeout)
                )
            {
                // It may come back, and then it knows what became of it.
            }
            catch (InstanceOperationException exception)
                when (last is not null && exception is { MayStillHappen: false, InnerException: RpcException })
            {
                // The agent refuses to repeat an interrupted action, whose first run may have had its effect.
                throw new InstanceOperationException(exception.Message, exception.InnerException)
                {
                    MayStillHappen = true,
                };
            }

            if (Left() <= TimeSpan.Zero)
            {
                throw new InstanceOperationException(
                    $"The agent at {agent} is still running {NameOf(last)} after {timeout.TotalSeconds:0} s: {AgentFailures.Clean(last?.Message ?? "")}"
                )
                {
                    MayStillHappen = true,
                };
            }
            await Task.Delay(options.RetryPause, options.Time, cancellationToken);
        }
    }

    /// <summary>What an instance that does not run has in its log from a place on.</summary>
    /// <param name="agent">The agent.</param>
    /// <param name="timeline">The timeline.</param>
    /// <param name="from">The place, as a byte position.</param>
    /// <param name="timeout">Bound, connecting included.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public Task<LogPart> ReadLogAsync(
        AgentAddress agent,
        uint timeline,
        ulong from,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            agent,
            timeout,
            (client, call) =>
                client
                    .ReadLogAsync(new LogRequest { Timeline = timeline, From = from }, cancellationToken: call)
                    .ResponseAsync,
            cancellationToken
        );

    /// <summary>A new ID for an operation or a lease.</summary>
    public string NewId() => options.Random.NewId();

    /// <summary>Closes what is kept open towards an agent.</summary>
    public void Forget(AgentAddress agent)
    {
        _channels.Forget(agent);
        _epochs.TryRemove(agent.ToString(), out _);
    }

    /// <summary>The newest epoch that an agent had accepted when it last described its server; 0 if it has not.</summary>
    public long EpochOf(AgentAddress agent) => _epochs.GetValueOrDefault(agent.ToString());

    /// <summary>Closes all connections.</summary>
    public void Dispose() => _channels.Dispose();

    private static string NameOf(Operation? operation) =>
        operation is null ? "the action" : $"{operation.Action} ({operation.OperationId})";

    private static TimeSpan Shorter(TimeSpan left, TimeSpan other) => left < other ? left : other;

    // Null: the time is over. An answer that is still running: the agent ended the stream, and is asked again.
    private async Task<Operation?> WatchAsync(
        AgentAddress agent,
        string operationId,
        TimeSpan timeout,
        IProgress<Operation>? progress,
        CancellationToken cancellationToken
    )
    {
        using var bound = new Deadline(
            timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero,
            options.Time,
            cancellationToken
        );
        Operation? last = null;
        try
        {
            using var watch = _channels
                .Client(agent)
                .WatchOperation(new OperationRequest { OperationId = operationId }, cancellationToken: bound.Token);
            while (await watch.ResponseStream.MoveNext(bound.Token))
            {
                last = watch.ResponseStream.Current;
                progress?.Report(last);
            }

            return last;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return last;
        }
        catch (RpcException exception)
        {
            throw AgentFailures.Of(agent, exception);
        }
    }

    private async Task<T> CallAsync<T>(
        AgentAddress agent,
        TimeSpan timeout,
        Func<InstanceAgent.InstanceAgentClient, CancellationToken, Task<T>> call,
        CancellationToken cancellationToken
    )
    {
        if (timeout <= TimeSpan.Zero)
        {
            throw AgentFailures.Timeout(agent, TimeSpan.Zero);
        }
        var client = _channels.Client(agent);
        using var bound = new Deadline(timeout, options.Time, cancellationToken);
        try
        {
            var answer = await call(client, bound.Token);
            if (answer is Instance { Epoch: < HighestEpoch } instance)
            {
                _epochs[agent.ToString()] = (long)instance.Epoch;
            }
            return answer;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw AgentFailures.Timeout(agent, timeout);
        }
        catch (ObjectDisposedException)
        {
            throw new InstanceUnreachableException(
                new(ProbeFailureKind.Disconnected, $"The connection to the agent at {agent} was closed")
            );
        }
        catch (RpcException exception)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw AgentFailures.Of(agent, exception);
        }
    }
}
