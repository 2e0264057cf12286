using System.Data.Common;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>One of PostgreSQL.</summary>
internal sealed class PostgreSqlLabServer(int index, PostgreSqlNode node) : LabServer(index, node)
{
    private const string Question = """
        SELECT CASE WHEN pg_is_in_recovery() OR current_setting('default_transaction_read_only') = 'on' THEN 'ReadOnly'
          WHEN current_setting('synchronous_standby_names') <> '' AND NOT EXISTS (SELECT 1 FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')) THEN 'Waiting'
          ELSE 'Primary' END
        """;

    public PostgreSqlNode Node { get; } = node;

    public override string DataFolder => Node.DataFolder;

    public override DbConnection NewClient() => WriterOptions.PostgreSql.Connection(Host, Port);

    public override async Task<ServerStatus> LookAsync(DbConnection connection) =>
        Enum.Parse<ServerStatus>(await ScalarAsync(connection, Question));

    // An agent may have been quicker.
    protected override Task LaunchAsync(bool isWritable) => Node.IsRunning ? Task.CompletedTask : Node.StartAsync();
}
