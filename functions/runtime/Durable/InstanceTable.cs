using DurableTask.Core;
using DurableTask.Core.Entities;
using DurableTask.Core.History;
using Ham4Db.Runtime.Persistence;
using Microsoft.Data.Sqlite;

namespace Ham4Db.Runtime.Durable;

/// <summary>Rows of orchestrations and entities.</summary>
internal static class InstanceTable
{
    private const string Columns =
        "SELECT instance_id, name, status, created_at, updated_at, input, output, custom_status, failure FROM instances ";

    private static readonly OrchestrationStatus[] Ended =
    [
        OrchestrationStatus.Completed,
        OrchestrationStatus.Failed,
        OrchestrationStatus.Terminated,
    ];

    public static bool HasEnded(OrchestrationStatus status) => Ended.Contains(status);

    public static InstanceRow? Find(SqlSession sql, string id) =>
        sql.Query(Columns + "WHERE instance_id = $0", Map, id).SingleOrDefault();

    public static List<InstanceRow> List(
        SqlSession sql,
        string after,
        string prefix,
        DateTime from,
        DateTime to,
        IEnumerable<OrchestrationStatus>? statuses,
        int limit
    ) =>
        sql.Query(
            Columns
                + "WHERE instance_id > $0 AND substr(instance_id, 1, length($1)) = $1 AND created_at BETWEEN $2 AND $3 AND ($4 IS NULL OR instr($4, ',' || status || ',') > 0) ORDER BY instance_id LIMIT $5",
            Map,
            after,
            prefix,
            from.Ticks,
            to.Ticks,
            statuses is null ? null : $",{string.Join(',', statuses.Select(s => (int)s))},",
            limit
        );

    public static EntityRow? FindEntity(SqlSession sql, string id) =>
        sql.Query(
                "SELECT started, status, updated_at FROM entities WHERE entity_id = $0",
                r => new EntityRow(
                    ((ExecutionStartedEvent)EventJson.Read<HistoryEvent>(r.GetString(0))).Input,
                    r.Text(1),
                    r.Time(2)
                ),
                id
            )
            .SingleOrDefault();

    /// <summary>Adds an orchestration; one that has ended makes room for it.</summary>
    /// <returns>The status of the one that runs under this id; null when there was none.</returns>
    public static OrchestrationStatus? TryStart(WorkTransaction work, ExecutionStartedEvent start)
    {
        var id = start.OrchestrationInstance.InstanceId;
        if (Find(work.Sql, id) is { } existing)
        {
            if (!existing.HasEnded)
            {
                return existing.Status;
            }
            work.Sql.Execute("DELETE FROM instances WHERE instance_id = $0", id);
        }

        work.Sql.Execute(
            "INSERT INTO instances (instance_id, execution_id, name, status, created_at, updated_at, input, parent_id) VALUES ($0, $1, $2, $3, $4, $4, $5, $6)",
            id,
            start.OrchestrationInstance.ExecutionId,
            start.Name,
            (int)OrchestrationStatus.Pending,
            work.Now.Ticks,
            start.Input,
            start.ParentInstance?.OrchestrationInstance.InstanceId
        );
        return null;
    }

    public static List<string> RunningChildren(SqlSession sql, string id) =>
        sql.Query(
            "SELECT instance_id FROM instances WHERE parent_id = $0 AND status IN (0, 6, 7)",
            r => r.GetString(0),
            id
        );

    public static int Purge(SqlSession sql, string id) =>
        sql.Execute("DELETE FROM instances WHERE instance_id = $0 AND status IN (1, 3, 5)", id);

    public static void Settle(SqlSession sql, List<WorkMessage> messages)
    {
        foreach (var message in messages)
        {
            sql.Execute("DELETE FROM messages WHERE id = $0", message.Id);
        }
    }

    public static void SaveEntity(WorkTransaction work, string id, OrchestrationRuntimeState state)
    {
        // Without an input it has neither a state nor a lock nor work.
        if (state.Input is null)
        {
            work.Sql.Execute("DELETE FROM entities WHERE entity_id = $0", id);
            return;
        }

        var lockedBy = ClientEntityHelpers.GetEntityStatus(state.Status)?.LockedBy;
        work.Sql.Execute(
            "INSERT INTO entities (entity_id, started, status, locked_by, updated_at) VALUES ($0, $1, $2, $3, $4) ON CONFLICT (entity_id) DO UPDATE SET started = $1, status = $2, locked_by = $3, updated_at = $4",
            id,
            EventJson.Write(state.ExecutionStartedEvent!),
            state.Status,
            lockedBy,
            work.Now.Ticks
        );

        // It had waited for this lock, and ended before the lock was granted.
        if (lockedBy is not null && Find(work.Sql, lockedBy) is not { HasEnded: false })
        {
            Unlock(work, id, lockedBy);
        }
    }

    public static void SaveTurn(
        WorkTransaction work,
        Mailbox mailbox,
        OrchestrationRuntimeState state,
        OrchestrationState status
    )
    {
        var (hasEnded, isNextRun) = (
            HasEnded(status.OrchestrationStatus),
            state.OrchestrationInstance!.ExecutionId != mailbox.ExecutionId
        );
        if (hasEnded || isNextRun)
        {
            work.Sql.Execute("DELETE FROM history WHERE instance_id = $0", mailbox.Id);
        }
        if (hasEnded)
        {
            End(work, mailbox.Id);
        }
        else
        {
            work.Sql.Execute(
                "INSERT INTO history (instance_id, turn, body) VALUES ($0, $1, $2)",
                mailbox.Id,
                isNextRun ? 0 : mailbox.Turns,
                EventJson.Write(isNextRun ? state.Events : state.NewEvents)
            );
        }
        work.Sql.Execute(
            "UPDATE instances SET execution_id = $1, status = $2, updated_at = $3, input = $4, output = $5, custom_status = $6, failure = $7 WHERE instance_id = $0",
            mailbox.Id,
            state.OrchestrationInstance.ExecutionId,
            (int)status.OrchestrationStatus,
            work.Now.Ticks,
            status.Input,
            status.FailureDetails is null ? state.ExecutionCompletedEvent?.Result : null,
            status.Status,
            status.FailureDetails is null ? null : EventJson.Write(status.FailureDetails)
        );
    }

    public static void EndBeforeStart(WorkTransaction work, string id, string? output)
    {
        work.Sql.Execute("DELETE FROM messages WHERE instance_id = $0", id);
        work.Sql.Execute(
            "UPDATE instances SET status = $1, updated_at = $2, output = $3 WHERE instance_id = $0",
            id,
            (int)OrchestrationStatus.Terminated,
            work.Now.Ticks,
            output
        );
        End(work, id);
    }

    /// <summary>Leaves the history null where no run is.</summary>
    public static bool Load(SqlSession sql, Mailbox mailbox)
    {
        if (mailbox.Kind == WorkKind.Entity)
        {
            mailbox.History = [];
            foreach (
                var started in sql.Query(
                    "SELECT started FROM entities WHERE entity_id = $0",
                    r => EventJson.Read<HistoryEvent>(r.GetString(0)),
                    mailbox.Id
                )
            )
            {
                mailbox.History = [new OrchestratorStartedEvent(-1), started, new OrchestratorCompletedEvent(-1)];
            }
            mailbox.ExecutionId = mailbox
                .History.OfType<ExecutionStartedEvent>()
                .SingleOrDefault()
                ?.OrchestrationInstance.ExecutionId;
        }
        else if (
            sql.Query(
                "SELECT execution_id, status FROM instances WHERE instance_id = $0",
                r => (r.GetString(0), (OrchestrationStatus)r.GetInt32(1)),
                mailbox.Id
            )
                is [var (execution, status)]
            && !HasEnded(status)
        )
        {
            var turns = sql.Query(
                "SELECT body FROM history WHERE instance_id = $0 ORDER BY turn",
                r => EventJson.Read<List<HistoryEvent>>(r.GetString(0)),
                mailbox.Id
            );
            (mailbox.ExecutionId, mailbox.Turns, mailbox.History) = (
                execution,
                turns.Count,
                [.. turns.SelectMany(e => e)]
            );
        }

        return mailbox.History is not null;
    }

    /// <summary>The engine frees the locks of an orchestration that comes to its own end, and of no other.</summary>
    private static void End(WorkTransaction work, string id)
    {
        foreach (
            var entity in work.Sql.Query("SELECT entity_id FROM entities WHERE locked_by = $0", r => r.GetString(0), id)
        )
        {
            Unlock(work, entity, id);
        }
        work.Deliveries.EndedInstances.Add(id);
    }

    private static void Unlock(WorkTransaction work, string entity, string owner) =>
        work.Send(ClientEntityHelpers.EmitUnlockForOrphanedLock(new() { InstanceId = entity }, owner).AsTaskMessage());

    private static InstanceRow Map(SqliteDataReader r) =>
        new(
            r.GetString(0),
            r.GetString(1),
            (OrchestrationStatus)r.GetInt32(2),
            r.Time(3),
            r.Time(4),
            r.Text(5),
            r.Text(6),
            r.Text(7),
            r.Text(8) is { } failure ? EventJson.Read<FailureDetails>(failure) : null
        );
}
