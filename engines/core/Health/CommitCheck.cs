using Ham4Db.Core.Model;

namespace Ham4Db.Core.Health;

/// <summary>Tells from a primary's live state whether it would acknowledge a commit as desired. Pure.</summary>
public static class CommitCheck
{
    /// <summary>Whether fewer replicas acknowledge than its settings ask for.</summary>
    public static bool LacksAcknowledgers(InstanceSnapshot primary) =>
        primary.SemiSync.ConnectedReplicas < primary.SemiSync.CountRequired();

    /// <summary>What is wrong, as a sentence; null for nothing.</summary>
    public static string? FindProblem(InstanceSnapshot primary, DesiredDurability desired, string clusterId)
    {
        var (key, settings) = (primary.Key, primary.SemiSync);
        var required = settings.CountRequired();
        if (primary.IsReadOnly)
        {
            return $"The primary {key} is read-only.";
        }

        if (LacksAcknowledgers(primary))
        {
            var shortfall =
                $"Commits on {key} wait for {required} of its replicas, and {settings.ConnectedReplicas} acknowledge them.";
            return $"{shortfall} To release the commits, run 'ham4db desired {clusterId} --acknowledgers 0'.";
        }

        return required < desired.Acknowledgers
            ? $"Commits on {key} wait for {required} of its replicas, and the desired state is {desired.Acknowledgers}."
            : null;
    }
}
