namespace Ham4Db.Functions.Work;

/// <summary>A change of the setup in the making.</summary>
internal sealed class SetupPlan(string name, SetupAction action, IReadOnlyList<string> named, ManagedCluster? existing)
{
    public const string PrimaryChanges =
        "The primary changes. Applications must find it through a router or a driver that knows every server.";

    public string Name => name;

    public SetupAction Action => action;

    /// <summary>The hosts of the request.</summary>
    public IReadOnlyList<string> Named => named;

    public ManagedCluster? Existing => existing;

    /// <summary>The hosts that the cluster has from the start of the change.</summary>
    public List<string> Hosts { get; } = [];

    public List<string> Installed { get; } = [.. existing?.Installed ?? []];

    public bool UsesTls { get; set; } = existing?.UsesTls ?? false;

    public bool Degrades { get; set; }

    public bool IsConfirmed { get; init; }

    public bool Attaches { get; init; }

    public bool FromBackup { get; private set; }

    public bool DropsOtherAccounts { get; set; }

    /// <summary>The encrypted accounts that replace ones whose passwords the managers have lost; null for none.</summary>
    public string? NewAccounts { get; set; }

    public Resumption? Resumption { get; init; }

    public List<SetupTask> Steps { get; } = [];

    public List<string> Notes { get; } = [];

    public List<string> Refusals { get; } = [];

    public void Add(SetupTaskKind kind, string description, string host = "") =>
        Steps.Add(new(kind, host, description));

    public void RestoreInsteadOfCopying()
    {
        FromBackup = true;
        foreach (var (index, step) in Steps.Index().Where(entry => entry.Item.Kind == SetupTaskKind.Copy).ToList())
        {
            Steps[index] = step with { Description = $"Restore a backup on {step.Host}, and let it replicate." };
        }
    }

    /// <summary>A router needs the cluster's accounts, and applications need a router before the primary changes.</summary>
    public void EndBeforeRestart()
    {
        if (Steps.FindIndex(step => step.Kind == SetupTaskKind.Restart) is >= 0 and var index)
        {
            Steps.RemoveRange(index, Steps.Count - index);
            Notes.Remove(PrimaryChanges);
        }
    }

    public void UpdateAgents(IEnumerable<string> hosts)
    {
        foreach (var host in hosts)
        {
            Add(SetupTaskKind.UpdateAgent, $"Give the agent of {host} its passwords.", host);
        }
    }

    public SetupRun ToRun(string uid, string actor, DateTimeOffset now) =>
        new()
        {
            Uid = uid,
            Action = action,
            Named = named,
            Actor = actor,
            Degrades = Degrades,
            IsConfirmed = IsConfirmed,
            Attaches = Attaches,
            FromBackup = FromBackup,
            DropsOtherAccounts = DropsOtherAccounts,
            Resumption = Resumption,
            Steps = Steps,
            Notes = Notes,
            StepStartedAt = now,
            UpdatedAt = now,
        };
}
