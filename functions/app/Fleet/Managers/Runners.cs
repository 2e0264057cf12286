namespace Ham4Db.Functions.Fleet;

/// <summary>Long work is stored with the orchestration that drives it, and with the manager that started that.</summary>
internal static class Runners
{
    /// <summary>Whether no orchestration drives the work any more.</summary>
    public static async Task<bool> IsOrphanAsync(
        this ManagerHeartbeats managers,
        string runner,
        string manager,
        DurableTaskClient client,
        CancellationToken cancellationToken
    )
    {
        if (runner.Length == 0)
        {
            return true;
        }

        var own = await client.GetInstanceAsync(runner, cancellation: cancellationToken);
        return own?.IsCompleted ?? (manager == managers.Name || managers.IsGone(manager));
    }
}
