using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Contracts;

/// <summary>A primary and two replicas, real or simulated, whose commits wait for one replica. Servers count from 1.</summary>
internal abstract class Rig(SimEngine kind)
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public SimEngine Kind => kind;

    public abstract IDatabaseEngine Engine { get; }

    public abstract TimeProvider Time { get; }

    public abstract InstanceKey Key(int server);

    public abstract void Kill(int server);

    public abstract Task ShutDownAsync(int server);

    public abstract Task StartAsync(int server);

    public abstract void Hang(int server);

    public abstract void Resume(int server);

    /// <summary>Inserts a row as an application.</summary>
    /// <returns>Whether the commit was acknowledged. The task does not end while the commit waits.</returns>
    public abstract Task<bool> InsertAsync(int server, long row);

    public abstract Task<bool> HasRowAsync(int server, long row);

    /// <summary>Probes all servers. Real ones must come to show what the simulated ones showed at this point.</summary>
    public abstract Task CompareAsync();

    public Task<IInstanceSession> OpenAsync(int server) =>
        Engine.OpenSessionAsync(Key(server), Patience, CancellationToken.None);

    public async Task ChangeAsync(int server, Func<IInstanceSession, CancellationToken, Task> change)
    {
        await using var session = await OpenAsync(server);
        await change(session, CancellationToken.None);
    }

    public Task<LivenessOutcome> PingAsync(int server, TimeSpan? timeout = null) =>
        Engine.PingAsync(Key(server), timeout ?? Patience, CancellationToken.None);

    public Task DelayAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), Time);

    public async Task<bool> EventuallyAsync(Func<Task<bool>> holds)
    {
        var start = Time.GetTimestamp();
        while (!await holds())
        {
            if (Time.GetElapsedTime(start) > Patience)
            {
                return false;
            }

            await DelayAsync(0.1);
        }

        return true;
    }

    protected async Task<string> DescribeAsync()
    {
        InstanceKey[] keys = [Key(1), Key(2), Key(3)];
        var probes = await Task.WhenAll(keys.Select(key => Engine.ProbeAsync(key, Patience, CancellationToken.None)));
        return ProbeSummary.Of(keys, probes);
    }
}
