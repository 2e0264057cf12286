using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Fleet;
using OperationStatus = Ham4Db.Agent.Protocol.OperationStatus;

namespace Ham4Db.Functions.Changes;

/// <summary>Has an agent save what only its server has, and records the location in the recovery that lost it.</summary>
public sealed class LostTransactions(RebuildAgents agents, TopologyReader reader, FleetStore store, TimeProvider time)
{
    /// <summary>The step in the timeline.</summary>
    public const string Step = "export-lost-transactions";

    /// <summary>Saves them before an operation destroys them, and asks the <see cref="ReplacementGate"/>.</summary>
    /// <returns>Why the replacement must not begin; null if it may.</returns>
    public async Task<string?> SaveAsync(
        string clusterId,
        InstanceKey key,
        string uid,
        Replacement replacement,
        LogProof proof,
        CancellationToken cancellationToken
    )
    {
        if (proof == LogProof.NothingOwn)
        {
            return ReplacementGate.WhyNot(key, replacement, export: null, proof);
        }

        var started = time.GetUtcNow();
        var isForced = replacement == Replacement.Forced;
        ExportOutcome? export = null;
        try
        {
            var host = await agents.InspectAsync(key, cancellationToken);
            if (host is null)
            {
                return ReplacementGate.WhyNot(key, replacement, export: null, proof);
            }

            // A half-built server has passed this check before, but its agent still has to learn of a forced order.
            if (IsReplacing(host, uid) || (host.HalfBuilt && !isForced))
            {
                return null;
            }
            while (export is null)
            {
                export = await ExportAsync(clusterId, key, uid, replacement, cancellationToken);
            }
        }
        catch (Exception exception)
            when (isForced && exception is InstanceUnreachableException or InstanceOperationException)
        {
            export = new(exception.Message, IsComplete: false, HasFailed: true);
        }

        if (export.HasFailed)
        {
            var message = $"Save the transactions that only {key} has.";
            await store.Steps.SaveAsync(
                new(uid, Step, key, message, started, time.GetUtcNow(), export.Note),
                cancellationToken
            );
        }

        return ReplacementGate.WhyNot(key, replacement, export, proof);
    }

    /// <summary>Saves them before an operation that takes <c>force</c>, and throws if the operation must not continue.</summary>
    public async Task EnsureSavedAsync(
        EpochTicket ticket,
        InstanceKey key,
        bool isForced,
        CancellationToken cancellationToken
    )
    {
        var replacement = isForced ? Replacement.Forced : Replacement.Requested;
        var refusal = await SaveAsync(ticket.ClusterId, key, ticket.Uid, replacement, LogProof.None, cancellationToken);
        if (refusal is not null)
        {
            throw new InstanceOperationException($"{refusal} With force=true the operation runs anyway.");
        }
    }

    /// <summary>Starts or continues the export, and returns null while it is running.</summary>
    public async Task<ExportOutcome?> ExportAsync(
        string clusterId,
        InstanceKey key,
        string uid,
        Replacement replacement,
        CancellationToken cancellationToken
    )
    {
        var topology = await reader.ProbeAsync(clusterId, ProbeTimeouts.Patient, dead: null, cancellationToken);
        if (!topology.Members.TryGetValue(key, out var member))
        {
            return new("", IsComplete: false);
        }
        var primary = topology.Primary?.Snapshot ?? throw new InstanceOperationException("The cluster has no primary.");
        var demotion = (await store.States.GetAsync(clusterId, cancellationToken)).Demoted.FirstOrDefault(d =>
            d.Matches(member.Snapshot)
        );
        var follows =
            member is { IsLastCheckValid: true, Snapshot.Replication.IsRunning: true }
            && topology.IsDescendantOf(key, primary.Key);
        var isMySql = key.Engine == DatabaseEngine.MySql;
        if (!isMySql && follows)
        {
            return new(Describe(key, new() { Complete = true }), IsComplete: true);
        }
        var request = new ActRequest
        {
            OperationId = OperationOf(uid),
            Order = uid,
            Action = Agent.Protocol.Action.Export,
            Rebuild = isMySql
                ? new() { SharedGtids = SharedGtids(primary, demotion, follows) }
                : WalTerms(member.Snapshot, primary, demotion),
        };
        request.Rebuild.DeleteOldData = replacement == Replacement.Forced;
        var operation = await agents.RunAsync(key, request, cancellationToken);
        if (operation.Status == OperationStatus.OperationFailed)
        {
            var reason = AgentFailures.Clean(operation.Message).TrimEnd('.');
            return new($"The transactions of {key} were not saved: {reason}.", IsComplete: false, HasFailed: true);
        }
        if (operation.Status != OperationStatus.OperationSucceeded)
        {
            return null;
        }
        var result = operation.Export;
        result.Complete &= isMySql ? LogsEverything(member.Snapshot, demotion, follows) : demotion is not null;
        var note = Describe(key, result);
        await RecordAsync(demotion?.RecoveryUid ?? uid, key, note, operation, cancellationToken);
        return new(note, result.Complete) { Transactions = (long)result.Transactions };
    }

    private static string OperationOf(string uid) => $"{uid}-export";

    // A step that runs twice can find its own build running.
    private static bool IsReplacing(Instance host, string uid) =>
        host.RunningOperation.StartsWith($"{uid}-build", StringComparison.OrdinalIgnoreCase);

    // A stopped replica may have more in its relay log, and a restored primary other transactions under the same GTIDs.
    private static bool LogsEverything(InstanceSnapshot server, DemotedInstance? demotion, bool follows) =>
        server is { LogBin: true, LogReplicaUpdates: true, BinlogFilter: null }
        && (demotion is null ? follows : demotion is { OwnLog: "", FilteredBy: null, ErrantGtidSet: not null });

    private static string SharedGtids(InstanceSnapshot primary, DemotedInstance? demotion, bool follows)
    {
        List<string> sets = [primary.ExecutedGtidSet, primary.BinlogState];
        if (demotion?.Successor == primary.Key)
        {
            sets.Add(demotion.PromotedAt);
        }
        // A running replica keeps receiving the primary's transactions during the export.
        if (follows && primary.GtidKind == GtidKind.Oracle)
        {
            sets.Add($"{primary.ServerId}:1-{long.MaxValue}");
        }
        else if (follows)
        {
            var domains = primary
                .ExecutedGtidSet.Split(',', StringSplitOptions.RemoveEmptyEntries)
                .Select(gtid => gtid.Split('-')[0]);
            sets.AddRange(domains.Select(domain => $"{domain}-{primary.ServerNumber}-{long.MaxValue}"));
        }
        return string.Join(',', sets);
    }

    private static RebuildTerms WalTerms(InstanceSnapshot server, InstanceSnapshot primary, DemotedInstance? demotion)
    {
        var own = WalSet.Parse(server.ExecutedGtidSet);
        var theirs = WalSet.Parse(primary.ExecutedGtidSet);
        // A server that came back with an older state wrote its own WAL before the timelines part.
        var errant = WalSet.Parse(demotion?.ErrantGtidSet ?? "");
        var wroteEarlier = !errant.Subtract(theirs).Equals(errant);
        var fork = wroteEarlier || own.Timeline >= theirs.Timeline ? 0 : theirs.EndOf(own.Timeline) ?? 0;
        return new() { Fork = fork, ForkTimeline = own.Timeline };
    }

    private static string Describe(InstanceKey key, ExportResult result)
    {
        var what = result.HasTransactions
            ? $"{result.Transactions} lost transaction{(result.Transactions == 1 ? "" : "s")}"
            : "the log";
        var saved =
            result.Folder.Length == 0
                ? $"No lost transactions were found on {key}."
                : $"Saved {what} of {key} in {key.Host}:{AgentFailures.Clean(result.Folder)}.";
        return result.Complete ? saved : $"{saved} The server may have changes that its log does not show.";
    }

    // The agent's times make a repeated call write the same row.
    private Task RecordAsync(
        string uid,
        InstanceKey key,
        string note,
        Operation operation,
        CancellationToken cancellationToken
    )
    {
        var started = DateTimeOffset.FromUnixTimeMilliseconds(operation.StartedAtUnixMs);
        var ended = DateTimeOffset.FromUnixTimeMilliseconds(operation.EndedAtUnixMs);
        return store.Steps.SaveAsync(new(uid, Step, key, note, started, ended, Error: ""), cancellationToken);
    }
}
