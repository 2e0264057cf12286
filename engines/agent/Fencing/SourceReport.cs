using System.Text.Json;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Registration;

namespace Ham4Db.Agent.Fencing;

/// <summary>Tells the primary's agent whom this server follows. Callers share a query, because they need no credentials.</summary>
internal sealed class SourceReport(
    IDatabase database,
    OperationDesk desk,
    ServerProcess process,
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
    private (FollowedSource Source, int Redirections)? _connected;

    /// <summary>The time since the last question, or since this agent started, because its predecessor may have answered.</summary>
    public TimeSpan Silence => time.GetElapsedTime(Interlocked.Read(ref _askedAt));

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

    // A standby cannot connect to a suspended primary. It still follows it, unless a manager has redirected it since.
    private FollowedSource Presume() =>
        _connected is var (source, redirections) && redirections == desk.Redirections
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
            var isIdle = desk.RunningId.Length == 0;
            var source = await database.ReadSourceAsync(CancellationToken.None);
            if (source.IsConnected)
            {
                _connected = isIdle ? (source, redirections) : null;
            }

            var followed = source == FollowedSource.Searching ? Presume() : source;
            return followed with { Process = process.Identify() };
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
