using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Work;

/// <summary>
/// Keeps this manager away from a shared store whose cluster is paused. Its writes would disturb a restore, and the
/// restored store would replace its passwords and its history with older ones.
/// </summary>
internal sealed partial class PausedStore(
    FleetStore store,
    AgentDirectory agents,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<PausedStore> logger
) : BackgroundService
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    // The local copy may have been written before the agents reported the pause.
    private static readonly TimeSpan TimeToHear = TimeSpan.FromSeconds(12);

    private readonly SemaphoreSlim _turn = new(1);
    private volatile bool _isStopped;

    private List<InstanceKey> Servers
    {
        get
        {
            if (!StoreAddress.IsOne(options.Storage))
            {
                return [];
            }

            var address = StoreAddress.Parse(options.Storage);
            var engine = address.IsPostgreSql ? DatabaseEngine.PostgreSql : DatabaseEngine.MySql;
            return options.Stored.ServersBeside(
                address.Hosts.Select(host => new InstanceKey(engine, host.Name, host.Port)).ToList()
            );
        }
    }

    /// <summary>Writes a pause that is about to begin into the store, by which a restore is recognized later.</summary>
    public async Task MarkAsync(IEnumerable<InstanceKey> members, ClusterPause pause)
    {
        if (store.Shared is { } shared && Servers.Intersect(members).Any())
        {
            await shared.MarkAsync(IdOf(pause));
        }
    }

    /// <summary>Leaves the store or returns to it, as the latest pause requires.</summary>
    public async Task FollowAsync()
    {
        if (store.Shared is not { } shared)
        {
            return;
        }

        await _turn.WaitAsync();
        try
        {
            if (options.Pauses.Find(Servers) is { Source: null } pause)
            {
                await shared.KeepAsync(IdOf(pause));
            }
            else
            {
                shared.Release();
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    // Most managers never see a pause, so nothing runs before the first.
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (store.Shared is { } shared)
        {
            _ = StartAfterAsync(shared.IsKept ? Task.CompletedTask : options.Pauses.First);
        }

        return Task.CompletedTask;
    }

    public override Task StopAsync(CancellationToken cancellationToken)
    {
        _isStopped = true;
        return base.StopAsync(cancellationToken);
    }

    public override void Dispose()
    {
        base.Dispose();
        _turn.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (store.Shared!.IsKept)
        {
            await agents.RefreshAsync(stoppingToken);
            await Task.Delay(TimeToHear, time, stoppingToken);
        }

        while (true)
        {
            var changed = options.Pauses.Changed;
            await (await TryFollowAsync() ? changed.WaitAsync(stoppingToken) : Task.Delay(Retry, time, stoppingToken));
        }
    }

    private static string IdOf(ClusterPause pause) => $"{pause.At.ToUnixTimeMilliseconds():x}";

    [LoggerMessage(
        EventId = 3962,
        Level = LogLevel.Warning,
        Message = "The store of a paused cluster is not kept yet: {Problem}"
    )]
    private static partial void LogFailed(ILogger logger, string problem);

    private async Task StartAfterAsync(Task pause)
    {
        await pause;
        await (_isStopped ? Task.CompletedTask : base.StartAsync(CancellationToken.None));
    }

    private async Task<bool> TryFollowAsync()
    {
        try
        {
            await FollowAsync();
            return true;
        }
        catch (StoreUnavailableException exception)
        {
            LogFailed(logger, exception.Message);
            return false;
        }
    }
}
