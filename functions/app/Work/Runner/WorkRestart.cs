using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Runs a rolling restart as a step of long work. Its ID is chosen in advance, so a repeated step starts no second one.</summary>
internal sealed class WorkRestart(RestartRequests requests, FleetStore store)
{
    /// <summary>The ID of what a step of long work starts.</summary>
    public static string UidOf(string workUid, int step) => $"{workUid[..^2]}{step % 256:x2}";

    /// <returns>The progress of the rolling restart; null once it has succeeded.</returns>
    /// <exception cref="OperationException">It has failed, or cannot begin yet.</exception>
    public async Task<string?> RunAsync(
        string uid,
        string clusterId,
        Func<Task<RollingRestart>> planAsync,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        switch (await store.Restarts.FindAsync(clusterId, cancellationToken))
        {
            case { State: RestartState.Running } running:
                return $"{running.Steps[running.Completed].Describe()} {running.Message}".TrimEnd();
            case { } ended when ended.Uid == uid:
                return ended.State == RestartState.Succeeded
                    ? null
                    : throw OperationException.Refused(
                        $"The rolling restart did not complete. {ended.Message}".TrimEnd()
                    );
        }

        RollingRestart plan;
        try
        {
            plan = await planAsync() with { Uid = uid };
        }
        catch (OperationException exception) when (exception.Error != OperationError.Invalid)
        {
            // The step before this one may have just restarted a server or its agent.
            throw SetupAttempt.NotYet(exception.Message);
        }

        await requests.StartAsync(plan, caller.Client, cancellationToken);
        return "The rolling restart has started.";
    }
}
