using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Restarting;

/// <summary>Restarts a server that this agent has seen running, and that has crashed.</summary>
/// <remarks>It stores nothing, so an agent that starts beside a server that is down leaves that server alone.</remarks>
internal sealed class CrashRestart(
    AgentOptions options,
    IRestartMethod method,
    RestartGate gate,
    ServiceUnit units,
    ServerProcess process,
    ServerProof proof,
    OperationDesk desk,
    WriteLease lease,
    PauseFile pauseFile,
    VoterFile voter,
    TimeProvider time,
    ILogger logger
) : BackgroundService
{
    private const int MostAttempts = 5;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LaunchPoll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LaunchPatience = TimeSpan.FromSeconds(5);

    // A server that has run for this long is not in a crash loop.
    private static readonly TimeSpan Stable = TimeSpan.FromMinutes(10);

    private long _aliveAt;
    private long _attemptedAt;
    private int _attempts;

    /// <summary>Why a crashed server was last left down; empty if it was not.</summary>
    public string Obstacle { get; private set; } = "";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Tick, time);
        do
        {
            try
            {
                await LookAsync(stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                // A failure here must not end the agent, which guards the lease.
                Report(e.Message);
            }
        } while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        var postmaster = process.Read();
        if (lease.State.IsSuspended && postmaster.Process.Alive)
        {
            // Only the lease guard or an operator ends a suspended server.
            gate.Forget();
        }
        else if (postmaster.Process.Alive)
        {
            Observe(postmaster);
        }
        else if (gate.Watched is { } server)
        {
            await RecoverAsync(server, cancellationToken);
        }
    }

    private void Observe(Postmaster postmaster)
    {
        _aliveAt = time.GetTimestamp();
        if (time.GetElapsedTime(_attemptedAt) > Stable)
        {
            _attempts = 0;
        }
        if (SeenServer.Read(process, postmaster) is { } server)
        {
            gate.Watch(server);
        }
        Obstacle = "";
    }

    private async Task RecoverAsync(SeenServer server, CancellationToken cancellationToken)
    {
        var pause = options.Restart.After * (1 << Math.Min(_attempts, MostAttempts - 1));
        if (time.GetElapsedTime(Math.Max(_aliveAt, _attemptedAt)) < pause)
        {
            return;
        }
        if (!method.HasCrashed(server) && !await units.HasRunOutOfMemoryAsync(server.Unit, cancellationToken))
        {
            gate.Forget();
            return;
        }

        // The engine's conditions come last, because asking systemd takes time.
        var obstacle = await units.FindObjectionAsync(server.Unit, cancellationToken)
            ?? WhyNotStart()
            ?? (voter.IsEnrolled ? null : method.WhyNotStart(server));
        if (obstacle is null)
        {
            await RestartAsync(server, cancellationToken);
        }
        else
        {
            Report(obstacle);
        }
    }

    private string? WhyNotStart() =>
        desk.State switch
        {
            _ when pauseFile.IsActive => PauseFile.Reason,
            { FenceReason: not null } => "It is fenced.",
            { HalfBuiltBy: not null } => "Its data directory is incomplete.",
            _ when lease.State.IsSuspended => "It has no write lease.",
            _ when _attempts >= MostAttempts =>
                $"It was restarted {MostAttempts} times and did not keep running. Check its log, and start it.",
            _ => proof.Problem,
        };

    private async Task RestartAsync(SeenServer server, CancellationToken cancellationToken)
    {
        var launch = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (process.Read().Process.Alive || !gate.TryEnter(server, launch.Task))
        {
            return;
        }

        try
        {
            _attempts++;
            _attemptedAt = time.GetTimestamp();
            Log.RestartsCrashed(logger, _attempts);
            using var start = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var starting = method.StartAsync(start.Token);

            // Crash recovery can take minutes, and a fence must not wait for that.
            while (
                !starting.IsCompleted
                && !process.Read().Process.Alive
                && time.GetElapsedTime(_attemptedAt) < LaunchPatience
            )
            {
                await Task.Delay(LaunchPoll, time, cancellationToken);
            }

            // The server continues on its own. Waiting for it could end in a second start, after an action has stopped it.
            await start.CancelAsync();
            launch.SetResult();
            await starting;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The next looks show whether the server runs.
        }
        finally
        {
            launch.TrySetResult();
        }
    }

    private void Report(string obstacle)
    {
        if (obstacle != Obstacle)
        {
            Log.NotRestarted(logger, obstacle);
        }
        Obstacle = obstacle;
    }
}
