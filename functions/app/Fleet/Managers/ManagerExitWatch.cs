using System.Net.Sockets;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Notices that another manager's process has ended: its port accepted connections and now refuses them. Its leases then
/// need not expire. Silence proves nothing, and a wrong verdict only moves monitoring, because vetoes and running
/// recoveries still go by heartbeats.
/// </summary>
public sealed class ManagerExitWatch(
    ManagerHeartbeats managers,
    ShardLeaseMonitor leases,
    PortCheck ports,
    TimeProvider time,
    ILogger<ManagerExitWatch> logger
) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly HashSet<string> _listening = [];

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (managers.IsShared && !stoppingToken.IsCancellationRequested)
        {
            await CheckAsync(stoppingToken);
            await Task.Delay(Interval, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var others = managers.Living.Where(manager => manager.Name != managers.Name).ToList();
        _listening.IntersectWith(others.Select(manager => manager.Name));
        var answers = await Task.WhenAll(
            others.Select(manager => ports.ConnectAsync(manager.Address, cancellationToken))
        );
        foreach (var (manager, answer) in others.Zip(answers))
        {
            if (answer == SocketError.Success)
            {
                _listening.Add(manager.Name);
            }
            else if (answer == SocketError.ConnectionRefused && _listening.Contains(manager.Name))
            {
                _listening.Remove(manager.Name);
                ManagerLog.Exited(logger, manager.Name);
                await leases.ExpireAsync(manager.Name, cancellationToken);
            }
        }
    }
}
