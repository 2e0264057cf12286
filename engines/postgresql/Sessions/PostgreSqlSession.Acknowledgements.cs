using Ham4Db.Core.Model;
using Ham4Db.Core.Sites;
using Ham4Db.Engines.PostgreSql.Probing;
using Ham4Db.Engines.PostgreSql.Slots;

namespace Ham4Db.Engines.PostgreSql.Sessions;

/// <content>
/// Whom commits wait for: synchronous_standby_names. What an administrator has set stays. Where nothing is set, or the server itself was in the list,
/// its standbys are named: <c>*</c> would let subscribers and pg_receivewal acknowledge what no standby has.
/// </content>
internal sealed partial class PostgreSqlSession
{
    private IReadOnlyList<InstanceKey> _expected = [];
    private int _leastCount = 1;
    private string? _formerName;

    /// <inheritdoc/>
    public void ExpectReplicas(IReadOnlyList<InstanceKey> replicas) => _expected = replicas;

    /// <inheritdoc/>
    public async Task SetSemiSyncSourceAsync(bool enabled, CancellationToken cancellationToken)
    {
        if (!enabled)
        {
            return;
        }
        var facts = await ReadFactsAsync(cancellationToken);
        var set = StandbyNames.Parse(facts.SynchronousStandbyNames);
        var own = _formerName ?? facts.StandbyName;
        if (set.Count >= _leastCount && (set.Names.Contains("*") || !set.Includes(own)))
        {
            return;
        }
        var others = set.Names.Where(name =>
            name != "*" && !string.Equals(name, own, StringComparison.OrdinalIgnoreCase)
        );
        List<string> names =
        [
            .. others.Union(await NamesOfStandbysAsync(cancellationToken), StringComparer.OrdinalIgnoreCase),
        ];
        // No known standby could acknowledge, but commits must still wait.
        if (names.Count == 0)
        {
            names.Add("no-standby-is-known");
        }
        await ExtendStandbyNamesAsync(
            new StandbyNames(set.Count == 0 ? "ANY" : set.Method, Math.Max(set.Count, _leastCount), names).ToString(),
            cancellationToken
        );
    }

    /// <inheritdoc/>
    /// <remarks>The count is written together with the names.</remarks>
    public Task SetSemiSyncWaitCountAsync(int count, CancellationToken cancellationToken)
    {
        _leastCount = count;
        return SetSemiSyncSourceAsync(enabled: true, cancellationToken);
    }

    /// <inheritdoc/>
    public Task SetStandbyNamesAsync(string names, CancellationToken cancellationToken) =>
        SetAsync("synchronous_standby_names", names, cancellationToken);

    /// <summary>Lets a standby that is about to come acknowledge too, where no more are there than commits wait for: it may have another name than it was expected under.</summary>
    public async Task AdmitAsync(string standby, CancellationToken cancellationToken)
    {
        var facts = await ReadFactsAsync(cancellationToken);
        var set = StandbyNames.Parse(facts.SynchronousStandbyNames);

        // A new list would end the fence of a stale primary.
        if (
            facts.AreCommitsBlocked
            || set.Count == 0
            || set.Includes(standby)
            || set.Includes(ManagedStandbyNames.Marker)
        )
        {
            return;
        }
        var acknowledging = (await AskAsync(ProbeStatements.Senders, cancellationToken))
            .Select(Sender.Of)
            .Count(sender => sender is { IsStandby: true, IsWaitedFor: true });
        if (acknowledging <= set.Count)
        {
            await ExtendStandbyNamesAsync((set with { Names = [.. set.Names, standby] }).ToString(), cancellationToken);
        }
    }

    // A list on the command line must not fail a promotion or a rejoin. The plan and the verdict say what it means.
    private async Task ExtendStandbyNamesAsync(string names, CancellationToken cancellationToken)
    {
        var facts = await ReadFactsAsync(cancellationToken);
        var commandLine = await memory.ReadCommandLineAsync(facts, sql => AskAsync(sql, cancellationToken));
        if (!commandLine.Contains("synchronous_standby_names"))
        {
            await SetStandbyNamesAsync(names, cancellationToken);
        }
    }

    private async Task<IEnumerable<string>> NamesOfStandbysAsync(CancellationToken cancellationToken)
    {
        var connected = (await AskAsync(ProbeStatements.Senders, cancellationToken))
            .Select(Sender.Of)
            .Where(sender => sender.IsStandby)
            .Select(sender => sender.Name)
            .Order(StringComparer.Ordinal);
        return connected.Union(
            (await standbys.FindAsync(_expected, cancellationToken)).Select(standby => standby.Name),
            StringComparer.OrdinalIgnoreCase
        );
    }

    /// <summary>Subscribers are to wait for the standbys that a new primary has, and for no others.</summary>
    private async Task LetSubscribersWaitAsync(CancellationToken cancellationToken)
    {
        var own = (await AskAsync(ProbeStatements.Slots, cancellationToken))
            .Select(SlotFacts.Of)
            .Where(slot => slot is { IsPhysical: true, IsActive: true })
            .Select(slot => slot.Name);
        var coming = (await standbys.FindAsync(_expected, cancellationToken))
            .Select(standby => standby.Slot)
            .Where(slot => slot.Length > 0);
        string[] slots = [.. own.Union(coming)];
        await SynchronizedSlots.ChangeAsync(
            Connection,
            set => SynchronizedSlots.After(set, slots),
            options.OperationTimeout,
            cleaner.Logger,
            cancellationToken
        );
    }
}
