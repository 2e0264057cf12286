namespace Ham4Db.Runtime.Persistence;

/// <summary>Tables of the store.</summary>
internal static class StoreSchema
{
    public const int Version = 2;

    public const string DiscardWork =
        "DELETE FROM messages; DELETE FROM history; DELETE FROM instances; DELETE FROM entities";

    public const string Create = """
        CREATE TABLE IF NOT EXISTS instances (
            instance_id TEXT PRIMARY KEY, execution_id TEXT NOT NULL, name TEXT NOT NULL, status INTEGER NOT NULL,
            created_at INTEGER NOT NULL, updated_at INTEGER NOT NULL,
            input TEXT, output TEXT, custom_status TEXT, failure TEXT, parent_id TEXT) WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS instances_by_parent ON instances (parent_id) WHERE parent_id IS NOT NULL;
        CREATE TABLE IF NOT EXISTS history (
            instance_id TEXT NOT NULL, turn INTEGER NOT NULL, body TEXT NOT NULL, PRIMARY KEY (instance_id, turn)) WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS entities (
            entity_id TEXT PRIMARY KEY, started TEXT NOT NULL, status TEXT, locked_by TEXT, updated_at INTEGER NOT NULL) WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS entities_by_lock ON entities (locked_by) WHERE locked_by IS NOT NULL;
        CREATE TABLE IF NOT EXISTS messages (
            id INTEGER PRIMARY KEY, instance_id TEXT NOT NULL, execution_id TEXT, kind INTEGER NOT NULL, sent INTEGER NOT NULL, due INTEGER, body TEXT NOT NULL);
        CREATE INDEX IF NOT EXISTS messages_by_instance ON messages (instance_id);
        CREATE TABLE IF NOT EXISTS queue_messages (
            id INTEGER PRIMARY KEY, queue TEXT NOT NULL, body TEXT NOT NULL, dequeue_count INTEGER NOT NULL, due INTEGER, sent INTEGER NOT NULL);
        CREATE TABLE IF NOT EXISTS timers (
            function TEXT PRIMARY KEY, last INTEGER NOT NULL, next INTEGER NOT NULL, updated INTEGER NOT NULL) WITHOUT ROWID;
        """;
}
