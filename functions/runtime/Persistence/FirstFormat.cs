using System.Text.Json;
using System.Text.Json.Nodes;
using DurableTask.Core;
using DurableTask.Core.Entities;
using DurableTask.Core.History;
using Ham4Db.Runtime.Durable;

namespace Ham4Db.Runtime.Persistence;

/// <summary>
/// Takes over a store of format 1, whose histories only the engine of that time can go on with. What had not ended is closed; ended orchestrations, the state of
/// entities, signals that they have not got, queues and timers stay.
/// </summary>
internal static class FirstFormat
{
    public const string Closed =
        "The orchestration had not ended when Ham4Db was upgraded, and the new version cannot resume it.";

    /// <summary>Moves the old tables out of the way, so that the new ones can be made.</summary>
    public const string SetAside = """
        DROP INDEX instances_by_parent;
        ALTER TABLE instances RENAME TO old_instances;
        ALTER TABLE entities RENAME TO old_entities;
        DROP TABLE history;
        DROP TABLE inbox;
        DROP TABLE activities;
        ALTER TABLE queue_messages ADD COLUMN sent INTEGER NOT NULL DEFAULT 0;
        """;

    private const string Remove = "DROP TABLE old_instances; DROP TABLE old_entities; DROP TABLE entity_inbox;";

    /// <summary>Fills the new tables.</summary>
    /// <returns>The orchestrations that were closed.</returns>
    public static List<ClosedOrchestration> TakeOver(SqlSession sql, DateTime now)
    {
        var closed = sql.Query(
            "SELECT instance_id, name FROM old_instances WHERE status NOT IN (1, 3, 5) ORDER BY instance_id",
            r => new ClosedOrchestration(r.GetString(0), r.GetString(1))
        );
        sql.Execute(
            """
            INSERT INTO instances (instance_id, execution_id, name, status, created_at, updated_at, input, output, custom_status, failure, parent_id)
            SELECT instance_id, execution_id, name, iif(status IN (1, 3, 5), status, 5), created_at, iif(status IN (1, 3, 5), updated_at, $0),
                   input, iif(status IN (1, 3, 5), output, $1), custom_status, failure, parent_id
            FROM old_instances
            """,
            now.Ticks,
            JsonSerializer.Serialize(Closed)
        );
        foreach (
            var (id, state, modified) in sql.Query(
                "SELECT entity_id, state, modified_at FROM old_entities WHERE state IS NOT NULL",
                r => (r.GetString(0), r.GetString(1), r.GetInt64(2))
            )
        )
        {
            sql.Execute(
                "INSERT INTO entities (entity_id, started, status, updated_at) VALUES ($0, $1, $2, $3)",
                id,
                EventJson.Write(Started(id, state)),
                """{"entityExists":true}""",
                modified
            );
        }

        foreach (
            var (row, id, due, body) in sql.Query("SELECT id, entity_id, due, body FROM entity_inbox ORDER BY id", r =>
                (r.GetInt64(0), r.GetString(1), r.TimeOrNull(2), JsonNode.Parse(r.GetString(3))!)
            )
        )
        {
            // Calls and locks were asked for by what is closed now.
            if ((string?)body["$type"] != "operation" || body["Caller"] is not null)
            {
                continue;
            }
            var signal = ClientEntityHelpers.EmitOperationSignal(
                new() { InstanceId = id },
                Guid.NewGuid(),
                (string)body["Name"]!,
                (string?)body["Input"],
                due is { } at ? (at, at) : null
            );
            var message = WorkMessage.From(row, signal.AsTaskMessage(), WorkKind.Entity);
            sql.Execute(
                "INSERT INTO messages (id, instance_id, kind, sent, due, body) VALUES ($0, $1, $2, $3, $4, $5)",
                row,
                id,
                (int)message.Kind,
                now.Ticks,
                message.Due?.Ticks,
                EventJson.Write(message.Event)
            );
        }

        sql.Execute("UPDATE queue_messages SET sent = $0", now.Ticks);
        sql.Execute(Remove);
        return closed;
    }

    private static ExecutionStartedEvent Started(string id, string state) =>
        new(-1, new JsonObject { ["state"] = state, ["sorter"] = new JsonObject() }.ToJsonString())
        {
            Name = id,
            Version = string.Empty,
            OrchestrationInstance = new OrchestrationInstance
            {
                InstanceId = id,
                ExecutionId = Guid.NewGuid().ToString("N"),
            },
        };
}
