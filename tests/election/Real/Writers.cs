using System.Collections.Concurrent;

namespace Ham4Db.Election.Tests.Real;

/// <summary>Clients that write to every server at once, without a router or a timeout, so a second writer would be used.</summary>
internal sealed class Writers
{
    private readonly ConcurrentQueue<(long Id, string Host)> _confirmed = [];
    private readonly List<Task> _loops;
    private volatile bool _isStopping;

    public Writers(IEnumerable<RealHost> hosts) =>
        _loops = [.. hosts.SelectMany(host => Enumerable.Range(0, 2).Select(_ => Task.Run(() => WriteAsync(host))))];

    public IReadOnlyList<long> Ids => [.. _confirmed.Select(commit => commit.Id)];

    public IEnumerable<long> IdsOn(string host) =>
        _confirmed.Where(commit => commit.Host == host).Select(commit => commit.Id);

    public int CountOn(string host) => _confirmed.Count(commit => commit.Host == host);

    /// <summary>Returns a task that ends with the last client. A waiting one ends only with its server.</summary>
    public Task StopAsync()
    {
        _isStopping = true;
        return Task.WhenAll(_loops);
    }

    private async Task WriteAsync(RealHost host)
    {
        while (!_isStopping)
        {
            try
            {
                await using var connection = await host.ConnectAsync();
                while (!_isStopping)
                {
                    _confirmed.Enqueue((await host.InsertAsync(connection), host.Name));
                    await Task.Delay(10);
                }
            }
            catch (Exception e) when (Eventually.IsRefusal(e))
            {
                await Task.Delay(200);
            }
        }
    }
}
