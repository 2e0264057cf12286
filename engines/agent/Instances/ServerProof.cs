using System.Threading.Channels;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Hosting;

namespace Ham4Db.Agent.Instances;

/// <summary>
/// Proves that the agent's server is the one that the managers find at its advertised address. An agent that is shown
/// to have another server takes no write lease.
/// </summary>
internal sealed class ServerProof(
    AgentOptions options,
    IdentityCheck identity,
    IDatabase database,
    ServerProcess process,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly Channel<(NamedServer Server, long At)> _named = Channel.CreateBounded<(NamedServer, long)>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest }
    );

    private volatile bool _wasNamed;
    private volatile bool _isUncontradicted;
    private (int Pid, long Since)? _contradicted;

    /// <summary>The proof holds for as long as the agent runs, because its configuration cannot change.</summary>
    public bool IsProven { get; private set; }

    /// <summary>A manager has named the server, and the comparison is pending or has found a difference.</summary>
    public bool IsInDoubt => _wasNamed && !_isUncontradicted;

    /// <summary>Why the agent's server is another one; null unless that is certain.</summary>
    public string? Problem { get; private set; }

    /// <summary>Why requests are refused. An openGauss agent still serves them, because managers reach its server in no other way.</summary>
    public string? Refusal => options.Database.Engine == Protocol.Engine.Opengauss ? null : Problem;

    /// <summary>Takes a manager's description. A server that hangs must not delay the heartbeats, so it is compared later.</summary>
    public void Hear(NamedServer server)
    {
        _wasNamed = true;
        _named.Writer.TryWrite((server, time.GetTimestamp()));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options is { Database.Engine: Protocol.Engine.Opengauss, Server.Addresses.Count: > 0 })
        {
            await WatchChannelsAsync(stoppingToken);
            return;
        }

        while (!IsProven)
        {
            var (server, heardAt) = await _named.Reader.ReadAsync(stoppingToken);
            try
            {
                await CompareAsync(server, heardAt, stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                // What cannot be read contradicts nothing, and must not end the agent.
                _isUncontradicted = Problem is null;
                Log.LeaseStepFailed(logger, e.Message);
            }

            await Task.Delay(Pause, time, stoppingToken);
        }
    }

    // A manager sees openGauss only through its agent. The server's replication channels show which address is its own.
    private async Task WatchChannelsAsync(CancellationToken cancellationToken)
    {
        _wasNamed = true;
        while (!await TrySettleByChannelsAsync(cancellationToken))
        {
            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private async Task<bool> TrySettleByChannelsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var instance = await database.DescribeAsync(members: false, cancellationToken);
            var isOwn = await ChannelEnds.IsOwnAsync(instance, options.AdvertisedAddress, cancellationToken);
            if (isOwn == false)
            {
                Refute("the agent's server replicates from or to that address");
            }

            return isOwn is not null;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // What cannot be read contradicts nothing, and must not end the agent.
            Log.LeaseStepFailed(logger, e.Message);
            return false;
        }
        finally
        {
            _isUncontradicted = Problem is null;
        }
    }

    private async Task CompareAsync(NamedServer server, long heardAt, CancellationToken cancellationToken)
    {
        var pid = process.Read().Process.Pid;
        var (difference, isComplete) = await identity.CompareAsync(server, cancellationToken);
        if (difference is null)
        {
            // A server that is silent for the moment does not take back what it has said.
            _isUncontradicted = isComplete || _contradicted?.Pid != pid;
            Problem = _isUncontradicted ? null : Problem;
            IsProven = isComplete;
            return;
        }

        _isUncontradicted = false;
        if (_contradicted is not { } known || known.Pid != pid)
        {
            _contradicted = (pid, time.GetTimestamp());
            return;
        }

        // Until then, the manager may be describing the server as it was before a restart.
        if (Problem is null && time.GetElapsedTime(known.Since, heardAt).TotalSeconds > server.MaxAgeSeconds)
        {
            Refute(difference);
        }
    }

    private void Refute(string difference)
    {
        Problem =
            $"{options.Database.DataFolder} on the host {Environment.MachineName} may hold the data of another server than {options.AdvertisedAddress}:{options.Database.Port}: {difference}. Correct that agent's AdvertisedAddress or Database settings.";
        Log.WrongServer(logger, Problem);
    }
}
