namespace Ham4Db.Functions.Work;

/// <summary>The order in which a cluster's servers get new settings. Pure.</summary>
internal static class SettingsOrder
{
    /// <summary>One replica tries the settings before any other server has them.</summary>
    /// <param name="replicas">The replicas that lack the settings.</param>
    /// <param name="primary">The primary, if it lacks them.</param>
    /// <param name="restarting">The hosts that need a restart.</param>
    public static List<SettingsStep> ReplicaFirst(
        IReadOnlyList<string> replicas,
        string? primary,
        IReadOnlyCollection<string> restarting
    )
    {
        List<string> hosts = primary is null ? [.. replicas] : [.. replicas, primary];
        var first = hosts.Take(1).ToList();
        var others = hosts.Skip(1).ToList();
        return
        [
            .. Apply(first),
            .. Restart([.. first.Intersect(restarting)], primary),
            .. Apply(others),
            .. Restart([.. others.Intersect(restarting)], primary),
        ];
    }

    /// <summary>A PostgreSQL standby cannot start with a lower limit than its primary runs with.</summary>
    public static List<SettingsStep> PrimaryFirst(
        IReadOnlyList<string> replicas,
        string primary,
        IReadOnlyCollection<string> restarting
    ) =>
        [
            .. Apply([primary]),
            new(
                SettingsStepKind.RestartInPlace,
                [primary],
                $"Restart the primary {primary} first, because no standby can start with a lower limit. Writes pause."
            ),
            .. Apply(replicas),
            .. Restart([.. replicas.Intersect(restarting)], primary),
        ];

    /// <summary>The steps that undo those that have begun.</summary>
    public static List<SettingsStep> RollBack(IReadOnlyList<SettingsStep> begun)
    {
        List<string> hosts = [.. begun.SelectMany(step => step.Hosts).Distinct()];
        List<SettingsStep> steps =
        [
            new(SettingsStepKind.RollBack, hosts, $"Give {List(hosts)} the former settings again."),
        ];
        if (begun[^1].Kind != SettingsStepKind.Apply)
        {
            steps.Add(new(SettingsStepKind.Start, begun[^1].Hosts, "Start what the failed restart has left down."));
        }

        return steps;
    }

    private static SettingsStep[] Apply(IReadOnlyList<string> hosts) =>
        hosts.Count == 0 ? [] : [new(SettingsStepKind.Apply, hosts, $"Apply the settings on {List(hosts)}.")];

    private static SettingsStep[] Restart(List<string> hosts, string? primary)
    {
        var order = hosts.Count > 1 ? ", one at a time" : "";
        var switchover = hosts.Exists(host => host == primary) ? " A switchover precedes the primary's restart." : "";
        return hosts.Count == 0
            ? []
            : [new(SettingsStepKind.Restart, hosts, $"Restart {List(hosts)}{order}.{switchover}")];
    }

    private static string List(IEnumerable<string> hosts) => string.Join(", ", hosts);
}
