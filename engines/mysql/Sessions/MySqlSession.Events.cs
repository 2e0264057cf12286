using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Probing;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Sessions;

/// <content>
/// Scheduled events. A primary runs them; on replicas they are off. When the new primary switches one on, its replicas get that by replication as
/// switched off, the old primary among them.
/// </content>
internal sealed partial class MySqlSession
{
    private const string PauseEvent = "DISABLE ON SLAVE";

    private IReadOnlyList<KnownEvent> _storedEvents = [];

    /// <inheritdoc/>
    public void RecallEvents(IReadOnlyList<KnownEvent> events) => _storedEvents = events;

    /// <inheritdoc/>
    public async Task SetEventsAsync(bool enabled, CancellationToken cancellationToken)
    {
        if (Dialect.IsBinlogServer)
        {
            return;
        }
        memory.HasSwitchedEvents = true;
        var listed = (await RunAsync("listing scheduled events", ScheduledEvents.List, cancellationToken)).Tables[0];
        List<ScheduledEvent> events = [.. ScheduledEvents.Read(listed)];
        if (enabled)
        {
            await SwitchEventsOnAsync(events, cancellationToken);
        }
        else
        {
            await SwitchEventsOffAsync(listed, events, cancellationToken);
        }
    }

    private async Task SwitchEventsOnAsync(IReadOnlyList<ScheduledEvent> events, CancellationToken cancellationToken)
    {
        List<string> problems = [];
        List<ScheduledEvent> due = [];
        var stored = _storedEvents.Where(e => e.IsEnabled is not null).ToLookup(e => e.Id);
        foreach (var next in events.Where(e => e.IsFromSource))
        {
            var state = probe.Events.WasOn(next)
                ?? stored[next.Id].FirstOrDefault(known => next.IsNoNewerThan(known.Altered))?.IsEnabled;
            if (state is not { } wasOn)
            {
                problems.Add(
                    $"{next.Quoted}: it was not seen on a primary since it was changed, so whether it was enabled is unknown"
                );
            }
            else if (wasOn)
            {
                due.Add(next);
            }
        }

        if (due.Count > 0)
        {
            problems.AddRange(await EnableAsync(due, cancellationToken));
        }

        memory.FactsVersion++;

        Tell("These events are disabled", problems);
    }

    // A logged ALTER EVENT is a commit. It would wait for the replicas that its own recovery has yet to connect.
    private async Task<List<string>> EnableAsync(List<ScheduledEvent> events, CancellationToken cancellationToken)
    {
        var waiting = await SemiSyncSwitch.EnabledAsync(
            connection,
            SemiSyncSwitch.Source,
            options.OperationTimeout,
            cancellationToken
        );
        if (waiting.Count == 0)
        {
            return await AlterAllAsync(events, "ENABLE", cancellationToken);
        }

        // An account without BINLOG ADMIN cannot skip the log, so its events start with the announcement.
        var unlogging = await connection.QueryAsync(
            "SET SESSION sql_log_bin = 0",
            options.OperationTimeout,
            cancellationToken
        );
        var problems = unlogging.Error is null ? await AlterUnloggedAsync(events, "ENABLE", cancellationToken) : [];
        _ = new EventAnnouncement(opener, options, probe.Events, memory).RunAsync(Key, events);
        return problems;
    }

    /// <summary>Only here, so that nothing is written that others lack. MySQL keeps events from writing by super_read_only, under which they cannot be changed either.</summary>
    private async Task SwitchEventsOffAsync(
        ResultTable listed,
        IReadOnlyList<ScheduledEvent> events,
        CancellationToken cancellationToken
    )
    {
        probe.Events.Learn(listed);
        if (!events.Any(e => e.IsOn))
        {
            return;
        }
        if (
            Dialect.HasSuperReadOnly
            && (await RunAsync("reading settings", "SELECT @@global.super_read_only", cancellationToken)).Scalar == "1"
        )
        {
            return;
        }
        var running = events.Where(e => e.IsOn).ToList();
        var problems = await AlterUnloggedAsync(running, PauseEvent, cancellationToken);
        var after = (await RunAsync("listing scheduled events", ScheduledEvents.List, cancellationToken)).Tables[0];
        probe.Events.Follow(ScheduledEvents.Read(after).IntersectBy(running.Select(e => e.Id), e => e.Id));
        memory.FactsVersion++;
        Tell("These events are still enabled", problems);
    }

    private async Task<List<string>> AlterUnloggedAsync(
        IEnumerable<ScheduledEvent> events,
        string how,
        CancellationToken cancellationToken
    )
    {
        await RunAsync("disabling binary logging", "SET SESSION sql_log_bin = 0", cancellationToken);
        try
        {
            return await AlterAllAsync(events, how, cancellationToken);
        }
        finally
        {
            if (connection.IsUsable)
            {
                await RunAsync("enabling binary logging", "SET SESSION sql_log_bin = 1", CancellationToken.None);
            }
        }
    }

    private async Task<List<string>> AlterAllAsync(
        IEnumerable<ScheduledEvent> events,
        string how,
        CancellationToken cancellationToken
    )
    {
        List<string> problems = [];
        foreach (var next in events)
        {
            var altering =
                how == PauseEvent ? PauseAsync(next, cancellationToken) : AlterAsync(next, how, cancellationToken);
            if (await altering is { } refused)
            {
                problems.Add(refused);
            }
        }

        return problems;
    }

    /// <summary>Changes one event and leaves it with its definer: whoever changes it without saying so becomes its owner.</summary>
    /// <returns>Why it was refused; null when it was not.</returns>
    private async Task<string?> AlterAsync(ScheduledEvent one, string how, CancellationToken cancellationToken)
    {
        var answer = await connection.QueryAsync(AlterStatement(one, how), options.OperationTimeout, cancellationToken);
        return answer.Error is { } refused ? $"{FailureClassifier.Clean(one.Quoted)}: {Why(refused)}" : null;
    }

    // The event keeps its version, so that any manager can tell this pause from an operator's later change.
    private async Task<string?> PauseAsync(ScheduledEvent one, CancellationToken cancellationToken)
    {
        if (Dialect.IsMariaDb && decimal.TryParse(one.Altered, CultureInfo.InvariantCulture, out var version))
        {
            var backdated = FormattableString.Invariant(
                $"SET STATEMENT timestamp = {version} FOR {AlterStatement(one, PauseEvent)}"
            );
            var answer = await connection.QueryAsync(backdated, options.OperationTimeout, cancellationToken);
            if (answer.Error is null)
            {
                return null;
            }
        }

        // Where secure_timestamp forbids that, only this process recognizes the new version.
        return await AlterAsync(one, PauseEvent, cancellationToken);
    }

    private static string AlterStatement(ScheduledEvent one, string how) =>
        $"ALTER DEFINER = {one.QuotedDefiner} EVENT {one.Quoted} {how}";

    private string Why(MySqlException refused) =>
        refused.Number is 1044 or 1142 or 1227
            ? $"the manager's account needs EVENT, and {(Dialect.IsMariaDb ? "SET USER" : "SET_ANY_DEFINER (SET_USER_ID before MySQL 8.2) and SYSTEM_USER (both are SUPER before MySQL 8.0)")}, to alter the event and preserve its definer"
            : $"error {refused.Number}: {FailureClassifier.Clean(refused.Message)}";

    private void Tell(string what, List<string> problems)
    {
        if (problems.Count > 0)
        {
            throw new InstanceOperationException($"{Key}: {what}: {string.Join("; ", problems)}");
        }
    }
}
