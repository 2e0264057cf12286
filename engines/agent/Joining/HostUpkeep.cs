using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>Keeps a joined host current. The agent applies new accounts by ending, and systemd starts it again.</summary>
internal sealed class HostUpkeep(
    AgentOptions options,
    HostSync sync,
    HostSetup setup,
    OperationDesk desk,
    WriteLease lease,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    private const int TicksPerSync = 10;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly HostFiles _files = new(options.HostFolder);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var logged = "";
        for (var tick = 1L; ; tick++)
        {
            await Task.Delay(Tick, time, stoppingToken);
            try
            {
                RestartIfOutdated();
                if (tick % TicksPerSync == 0)
                {
                    await sync.RunAsync(renews: false, stoppingToken);
                    await ReloadCertificateAsync(stoppingToken);
                    logged = "";
                }
            }
            catch (Exception exception) when (!stoppingToken.IsCancellationRequested)
            {
                if (exception.Message != logged)
                {
                    Log.NotCurrent(logger, exception.Message);
                }

                logged = exception.Message;
            }
        }
    }

    // A restart would interrupt a copy, and delay the end of a suspension.
    private void RestartIfOutdated()
    {
        if (!sync.IsCurrent && desk.RunningId.Length == 0 && !lease.State.IsSuspended && !setup.IsBusy)
        {
            Log.RestartsForSettings(logger);
            lifetime.StopApplication();
        }
    }

    private async Task ReloadCertificateAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(_files.ReloadMark))
        {
            return;
        }

        var answer = await setup.RunOnServerAsync(new() { Step = SetupStep.SetupReloadCertificate }, cancellationToken);
        if (answer.Problems is [var problem, ..])
        {
            throw new ActionFailedException($"The server has not loaded its new certificate: {problem}");
        }

        File.Delete(_files.ReloadMark);
    }
}
