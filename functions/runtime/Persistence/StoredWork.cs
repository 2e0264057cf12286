using DurableTask.Core.History;
using Ham4Db.Runtime.Durable;
using Ham4Db.Runtime.Queues;

namespace Ham4Db.Runtime.Persistence;

/// <summary>What an earlier process left unfinished.</summary>
internal static class StoredWork
{
    public static Deliveries Load(SqlSession sql)
    {
        var found = new Deliveries();
        found.Work.AddRange(
            sql.Query(
                "SELECT id, instance_id, execution_id, kind, due, body FROM messages ORDER BY id",
                r => new WorkMessage(
                    r.GetInt64(0),
                    r.GetString(1),
                    r.Text(2),
                    (WorkKind)r.GetInt32(3),
                    r.TimeOrNull(4),
                    EventJson.Read<HistoryEvent>(r.GetString(5))
                )
            )
        );
        found.Queues.AddRange(
            sql.Query(
                "SELECT id, queue, body, dequeue_count, due FROM queue_messages ORDER BY id",
                r => new QueueMessage(r.GetInt64(0), r.GetString(1), r.GetString(2), r.GetInt32(3))
                {
                    Due = r.TimeOrNull(4),
                }
            )
        );
        return found;
    }
}
