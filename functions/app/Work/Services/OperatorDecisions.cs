using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>What people decide: downtimes, promotion rules, acknowledgements, the global switch.</summary>
internal sealed class OperatorDecisions(FleetStore store, Audit audit, Ham4DbOptions options, TimeProvider time)
{
    /// <summary>Begins a downtime, or replaces the one that runs.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="owner">Who asks for it.</param>
    /// <param name="reason">Why.</param>
    /// <param name="duration">How long.</param>
    /// <param name="isConditional">Only where the instance still has the downtime, or none, that it has in <paramref name="instance"/>.</param>
    /// <param name="caller">Who calls.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The downtime.</returns>
    /// <exception cref="OperationException">Somebody else changed it meanwhile.</exception>
    public async Task<Downtime> BeginDowntimeAsync(
        KnownInstance instance,
        string owner,
        string reason,
        TimeSpan duration,
        bool isConditional,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var downtime = new Downtime(owner, reason, now, now + duration);
        var begin = new BeginDowntime(
            instance.Key,
            downtime,
            isConditional,
            instance.Cluster.State.Downtimes.GetValueOrDefault(FleetTables.RowKey(instance.Key))
        );
        if (!await CallEntityAsync<bool>(instance, ClusterOperations.BeginDowntime, begin, caller, cancellationToken))
        {
            throw Changed($"The downtime of {instance.Key}");
        }
        await AuditAsync(
            "begin-downtime",
            instance,
            caller,
            $"Downtime of {instance.Key} until {downtime.EndsAt:u} by {owner}: {reason}"
        );
        return downtime;
    }

    /// <summary>Ends a downtime.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="isConditional">Only the downtime that it has in <paramref name="instance"/>.</param>
    /// <param name="caller">Who calls.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Whether there was one.</returns>
    /// <exception cref="OperationException">Somebody else changed it meanwhile.</exception>
    public async Task<bool> EndDowntimeAsync(
        KnownInstance instance,
        bool isConditional,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var end = new EndDowntime(
            instance.Key,
            isConditional,
            instance.Cluster.State.Downtimes.GetValueOrDefault(FleetTables.RowKey(instance.Key))
        );
        var became = await CallEntityAsync<EndedDowntime>(
            instance,
            ClusterOperations.EndDowntime,
            end,
            caller,
            cancellationToken
        );
        if (became == EndedDowntime.Changed)
        {
            throw Changed($"The downtime of {instance.Key}");
        }
        var ended = became == EndedDowntime.Ended;
        if (ended)
        {
            await AuditAsync("end-downtime", instance, caller, $"Downtime of {instance.Key} was ended.");
        }
        return ended;
    }

    /// <summary>Registers how willing one is to see an instance promoted; it holds for <see cref="Ham4DbOptions.CandidateInstanceExpireMinutes"/>, or until another is registered.</summary>
    public async Task RegisterRuleAsync(
        KnownInstance instance,
        PromotionRule rule,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var registered = new RegisteredPromotionRule(rule, now.AddMinutes(options.CandidateInstanceExpireMinutes))
        {
            RegisteredAt = now,
        };
        var register = new RegisterPromotionRule(instance.Key, registered);
        await CallEntityAsync<object>(
            instance,
            ClusterOperations.RegisterPromotionRule,
            register,
            caller,
            cancellationToken
        );
        await AuditAsync(
            "register-candidate",
            instance,
            caller,
            $"Promotion rule of {instance.Key} until {registered.ExpiresAt:u}: {rule}."
        );
    }

    /// <summary>Acknowledges the ended recoveries that <paramref name="isMeant"/> chooses.</summary>
    /// <returns>How many were not acknowledged before.</returns>
    public async Task<int> AcknowledgeAsync(
        Func<RecoveryRecord, bool> isMeant,
        string comment,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var meant = await store
            .Recoveries.ListAsync(cancellationToken)
            .Where(r => r is { Acknowledgement: null, EndedAt: not null } && isMeant(r))
            .ToListAsync(cancellationToken);
        var acknowledgement = new Acknowledgement(caller.Actor, time.GetUtcNow(), comment);
        var acknowledged = 0;
        foreach (var recovery in meant)
        {
            var count = await CallClusterEntity.CallAsync<int>(
                store,
                caller.Client,
                recovery.ClusterId,
                ClusterOperations.Acknowledge,
                new AcknowledgeRecovery(recovery.Uid, acknowledgement),
                cancellationToken
            );
            if (count == 0)
            {
                continue;
            }
            acknowledged += count;
            await audit.WriteAsync(
                "ack-recovery",
                recovery.ClusterId,
                recovery.Failed,
                caller,
                $"Recovery {recovery.Uid} was acknowledged: {comment}"
            );
        }

        return acknowledged;
    }

    /// <summary>Whether automatic recoveries are switched off everywhere.</summary>
    public Task<GlobalSwitch> GetSwitchAsync(CancellationToken cancellationToken) =>
        store.GlobalSwitch.GetAsync(cancellationToken);

    /// <summary>Switches automatic recoveries off or on everywhere.</summary>
    /// <param name="disabled">Off.</param>
    /// <param name="instead">Only in the place of this; null for whatever there is.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationException">Somebody else switched it meanwhile.</exception>
    public async Task SwitchAsync(
        bool disabled,
        GlobalSwitch? instead,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        // An earlier time would look like a restored store, and the managers' clocks differ.
        var present = await store.GlobalSwitch.GetAsync(cancellationToken);
        var turned = new GlobalSwitch(disabled, caller.Actor, new[] { time.GetUtcNow(), present.At }.Max());
        if (instead is null)
        {
            await store.GlobalSwitch.SaveAsync(turned, cancellationToken);
        }
        else if (!await store.GlobalSwitch.TrySaveAsync(turned, instead, cancellationToken))
        {
            throw Changed("The global switch");
        }
        var (type, word) = disabled ? ("disable-global-recoveries", "off") : ("enable-global-recoveries", "on");
        await audit.WriteAsync(
            type,
            "",
            instance: null,
            caller,
            $"Automatic recoveries were switched {word} everywhere."
        );
    }

    /// <summary>Switches automatic recoveries of one cluster off or on.</summary>
    public async Task SwitchClusterAsync(
        ClusterRecord cluster,
        bool disabled,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        await CallClusterEntity.CallAsync<object>(
            store,
            caller.Client,
            cluster.ClusterId,
            ClusterOperations.SetRecoveriesDisabled,
            disabled,
            cancellationToken
        );
        var (type, word) = disabled ? ("disable-cluster-recoveries", "off") : ("enable-cluster-recoveries", "on");
        await audit.WriteAsync(
            type,
            cluster.ClusterId,
            cluster.Primary,
            caller,
            $"Automatic recoveries of {cluster.Name} were switched {word}."
        );
    }

    /// <summary>Changes settings of one cluster.</summary>
    /// <param name="cluster">The cluster, with the settings that are to be replaced.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="naming">Gives it its alias.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationException">The alias is not right, or somebody else changed the settings meanwhile.</exception>
    public async Task ChangeSettingsAsync(
        ClusterView cluster,
        ClusterSettings settings,
        Naming naming,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        var before = ClusterSettings.Of(cluster.State);
        // One that it has had since an earlier version stays.
        if (settings.Alias != before.Alias)
        {
            await naming.CheckAliasAsync(cluster.Record.ClusterId, settings.Alias, caller, cancellationToken);
        }
        var change = new ChangeSettings(settings, before);
        if (
            !await CallClusterEntity.CallAsync<bool>(
                store,
                caller.Client,
                cluster.Record.ClusterId,
                ClusterOperations.ChangeSettings,
                change,
                cancellationToken
            )
        )
        {
            throw Changed($"The configuration of cluster {cluster.Record.Name}");
        }
        if (settings.AreRecoveriesDisabled != before.AreRecoveriesDisabled)
        {
            await SwitchClusterAsync(cluster.Record, settings.AreRecoveriesDisabled, caller, cancellationToken);
        }
        if (settings.Alias != before.Alias)
        {
            await naming.SetAliasAsync(cluster, settings.Alias, caller, cancellationToken);
        }
    }

    private static OperationException Changed(string what) =>
        new(
            OperationError.Precondition,
            $"{what} was changed by another user at the same time. Read it again before you retry."
        );

    private Task<T?> CallEntityAsync<T>(
        KnownInstance instance,
        string operation,
        object input,
        Caller caller,
        CancellationToken cancellationToken
    ) =>
        CallClusterEntity.CallAsync<T>(
            store,
            caller.Client,
            instance.Cluster.Record.ClusterId,
            operation,
            input,
            cancellationToken
        );

    private Task AuditAsync(string type, KnownInstance instance, Caller caller, string message) =>
        audit.WriteAsync(type, instance.Cluster.Record.ClusterId, instance.Key, caller, message);
}
