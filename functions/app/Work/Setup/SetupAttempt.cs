using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>One attempt at the current step of a change.</summary>
internal sealed class SetupAttempt(
    ManagedCluster cluster,
    StoredSettings settings,
    Caller caller,
    FleetStore store,
    CancellationToken cancellationToken
)
{
    public ManagedCluster Cluster { get; private set; } = cluster;

    public SetupTask Step { get; } = cluster.Run.Steps[cluster.Run.Completed];

    public JoinedHost Host => settings.FindHost(Step.Host)!;

    public IEnumerable<JoinedHost> Hosts => Cluster.Hosts.Select(settings.FindHost).OfType<JoinedHost>();

    public Caller Caller => caller;

    public CancellationToken Cancellation => cancellationToken;

    /// <summary>The ID of what this step starts, so that a repetition starts nothing new.</summary>
    public string Uid { get; } = $"{cluster.Run.Uid[..^2]}{cluster.Run.Completed % 256:x2}";

    /// <summary>An exception that makes the step wait for a limited time.</summary>
    public static OperationException NotYet(string message) => new(OperationError.Conflict, message);

    /// <exception cref="RecoverySupersededException">Another attempt has completed this step.</exception>
    public async Task SaveAsync(Func<ManagedCluster, ManagedCluster> change)
    {
        var saved = await store.Setups.ChangeAsync(
            Cluster.Name,
            now => IsAtThisStep(now!.Run) ? change(now) : null,
            cancellationToken
        );
        Cluster = saved ?? throw new RecoverySupersededException("Another attempt has completed this step.");
    }

    public Task SaveRunAsync(Func<SetupRun, SetupRun> change) => SaveAsync(now => now with { Run = change(now.Run) });

    private bool IsAtThisStep(SetupRun run) =>
        run.State == SetupState.Running && (run.Uid, run.Completed) == (Cluster.Run.Uid, Cluster.Run.Completed);
}
