using System.Text.Json;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Registration;
using Ham4Db.Election.Agents;

namespace Ham4Db.Agent.Fencing;

/// <summary>Tells the primary's agent whom this server follows. Callers share a query, because they need no credentials.</summary>
internal sealed class SourceReport(
    IDatabase database,
    OperationDesk desk,
    ServerProcess process,
    VoterFile voter,
    TimeProvider time,
    ILogger logger
)
{
    public const string Route = "/replication-source";

    private static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private Task<FollowedSource>? _query;
    private long _queriedAt;
    private long _askedAt = time.GetTimestamp();
    private string _problem = "";
    private (FollowedSource Source, int Redirections, long? Term)? _connected;

    /// <summary>The time since the last question, or since this agent started, because its predecessor may have answered.</summary>
    public TimeSpan Silence => time.GetElapsedTime(Interlocked.Read(ref _askedAt));

    private long? FollowedTerm =>
        voter.Stored?.State is { IsEnrolled: true, Duty: Duty.Follow } state ? state.Acted : null;

    public async Task<string> ReadAsync(CancellationToken cancellationToken)
    {
        Interlocked.Exchange(ref _askedAt, time.GetTimestamp());
        var source = await Join().WaitAsync(cancellationToken);
        return JsonSerializer.Serialize(source, RegistrationJson.Default.FollowedSource);
    }

    private Task<FollowedSource> Join()
    {
        lock (_lock)
        {
            if (_query is not null && time.GetElapsedTime(_queriedAt) < MaxAge)
            {
                return _query;
            }
            if (_query is { IsCompleted: false })
            {
                return Task.FromResult(FollowedSource.None);
            }

            _queriedAt = time.GetTimestamp();
            _query = QueryAsync();
            return _query;
        }
    }

    // A standby cannot connect to a suspended primary. It still follows it, unless it was redirected since.
    private FollowedSource Presume() =>
        _connected is var (source, redirections, term) && redirections == desk.Redirections && term == FollowedTerm
            ? source with
            {
                IsConnected = false,
            }
            : FollowedSource.None;

    private async Task<FollowedSource> QueryAsync()
    {
        try
        {
            var redirections = desk.Redirections;
            var term = FollowedTerm;
            var isIdle = desk.RunningId.Length == 0;
            var source = await database.ReadSourceAsync(CancellationToken.None);
            if (source.IsConnected)
            {
                _connected = isIdle ? (source, redirections, term) : null;
            }

            // Under elections a follower is always pinned. Otherwise a failover has pinned it to the successor.
            var followed = source switch
            {
                _ when source == FollowedSource.Pinned => term is null ? FollowedSource.None : Presume(),
                _ when source == FollowedSource.Searching => Presume(),
                _ => source,
            };
            var awaitsLink = voter.Stored?.State is { IsEnrolled: true, Duty: Duty.None };
            return followed with { Process = process.Identify(), AwaitsLink = awaitsLink };
        }
        catch (ActionFailedException e)
        {
            if (_problem != e.Message)
            {
                Log.NoWitness(logger, e.Message);
            }
            _problem = e.Message;
            return FollowedSource.None;
        }
    }
}
