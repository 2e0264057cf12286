using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Work;

/// <summary>One attempt at the current step of a change.</summary>
internal sealed class SetupAttempt(WorkStep<ManagedCluster> step, StoredSettings settings)
{
    public ManagedCluster Cluster => step.Work;

    public SetupTask Step { get; } = step.Work.Run.Steps[step.Work.Run.Completed];

    public JoinedHost Host => settings.FindHost(Step.Host)!;

    public IEnumerable<JoinedHost> Hosts => Cluster.Hosts.Select(settings.FindHost).OfType<JoinedHost>();

    public Caller Caller => step.Caller;

    public CancellationToken Cancellation => step.Cancellation;

    /// <summary>The ID of what this step starts, so that a repetition starts nothing new.</summary>
    public string Uid { get; } = WorkRestart.UidOf(step.Work.Run.Uid, step.Work.Run.Completed);

    /// <summary>An exception that makes the step wait for a limited time.</summary>
    public static OperationException NotYet(string message) => new(OperationError.Conflict, message);

    /// <summary>Whether a step that has thrown this may succeed if it waits.</summary>
    public static bool MayPass(Exception exception) =>
        exception
            is InstanceUnreachableException
                or OperationException { Error: OperationError.Conflict or OperationError.Unreachable };

    /// <inheritdoc cref="WorkStep{T}.SaveAsync"/>
    public Task SaveAsync(Func<ManagedCluster, ManagedCluster> change) => step.SaveAsync(change);

    public Task SaveRunAsync(Func<SetupRun, SetupRun> change) => SaveAsync(now => now with { Run = change(now.Run) });
}
