using Ham4Db.Agents;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Agents;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.State.Clusters;
using Ham4Db.Functions.Store;
using Ham4Db.OpenGaussAgent.Protocol;

namespace Ham4Db.Functions.Recovery.Rejoin;

/// <summary>Has an agent save what only its server has, and records the location in the recovery that lost it.</summary>
public sealed class LostTransactions(RebuildAgents agents, TopologyReader reader, FleetStore store, TimeProvider time)
{
    /// <summary>The step in the timeline.</summary>
    public const string Step = "export-lost-transactions";

    /// <summary>Saves them before an operation destroys them. Does nothing without an agent that can.</summary>
    public async Task SaveAsync(string clusterId, InstanceKey key, string uid, CancellationToken cancellationToken)
    {
        var host = await agents.InspectAsync(key, cancellationToken);
        var isDone = host is null;
        while (!isDone)
        {
            isDone = await ExportAsync(clusterId, key, uid, cancellationToken) is not null;
        }
    }

    /// <summary>Saves them before a repair that must also work on an unreadable log. The timeline shows a failure.</summary>
    public async Task TrySaveAsync(string clusterId, InstanceKey key, string uid, CancellationToken cancellationToken)
    {
        var started = time.GetUtcNow();
        try
        {
            // If the step runs twice, the repair may have begun.
            var host = await agents.InspectAsync(key, cancellationToken);
            if (host is { HalfBuilt: false, RunningOperation: "" } || host?.RunningOperation == OperationOf(uid))
            {
                await SaveAsync(clusterId, key, uid, cancellationToken);
            }
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            await store.Steps.SaveAsync(
                new(
                    uid,
                    Step,
                    key,
                    $"Save the transactions that only {key} has.",
                    started,
                    time.GetUtcNow(),
                    exception.Message
                ),
                cancellationToken
            );
        }
    }

    /// <summary>Starts or continues the export, and returns null while it is running.</summary>
    public async Task<(string Note, bool IsComplete)?> ExportAsync(
        string clusterId,
        InstanceKey key,
        string uid,
        CancellationToken cancellationToken
    )
    {
        var topology = await reader.ProbeAsync(clusterId, Evidence.Patient, dead: null, cancellationToken);
        if (!topology.Members.TryGetValue(key, out var member))
        {
            return ("", false);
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
            return (Describe(key, new() { Complete = true }), true);
        }
        var request = new ActRequest
        {
            OperationId = OperationOf(uid),
            Order = uid,
            Action = OpenGaussAgent.Protocol.Action.Export,
            Rebuild = isMySql
                ? new() { SharedGtids = SharedGtids(primary, demotion, follows) }
                : new() { Fork = Fork(member.Snapshot, primary, demotion) },
        };
        var operation = await agents.RunAsync(key, request, cancellationToken);
        if (operation.Status == OperationStatus.OperationFailed)
        {
            throw new InstanceOperationException(
                $"The transactions of {key} were not saved: {AgentFailures.Clean(operation.Message)}"
            );
        }
        if (operation.Status != OperationStatus.OperationSucceeded)
        {
            return null;
        }
        var result = operation.Export;
        result.Complete &= isMySql ? LogsEverything(member.Snapshot, demotion, follows) : demotion is not null;
        var note = Describe(key, result);
        await RecordAsync(demotion?.RecoveryUid ?? uid, key, note, operation, cancellationToken);
        return (note, result.Complete);
    }

    private static string OperationOf(string uid) => $"{uid}-export";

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

    private static ulong Fork(InstanceSnapshot server, InstanceSnapshot primary, DemotedInstance? demotion)
    {
        var own = WalSet.Parse(server.ExecutedGtidSet);
        var theirs = WalSet.Parse(primary.ExecutedGtidSet);
        // A server that came back with an older state wrote its own WAL before the timelines part.
        var errant = WalSet.Parse(demotion?.ErrantGtidSet ?? "");
        var wroteEarlier = !errant.Subtract(theirs).Equals(errant);
        return wroteEarlier || own.Timeline >= theirs.Timeline ? 0 : theirs.EndOf(own.Timeline) ?? 0;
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
