using System.Data.Common;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Faults.Tests.Servers;

/// <summary>One of PostgreSQL.</summary>
internal sealed class PostgreSqlLabServer(int index, PostgreSqlNode node, bool hasAgent) : LabServer(index, node)
{
    private const string Question = """
        SELECT CASE WHEN pg_is_in_recovery() OR current_setting('default_transaction_read_only') = 'on' THEN 'ReadOnly'
          WHEN current_setting('synchronous_standby_names') <> '' AND NOT EXISTS (SELECT 1 FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')) THEN 'Waiting'
          ELSE 'Primary' END
          || ' ' || coalesce((SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming'), '')
        """;

    public PostgreSqlNode Node { get; } = node;

    public override string DataFolder => Node.DataFolder;

    public override DbConnection NewClient(string host) => WriterOptions.PostgreSql.Connection(host, Port);

    public override async Task<Sight> LookAsync(DbConnection connection)
    {
        var answer = (await ScalarAsync(connection, Question)).Split(' ');
        return new Sight(Enum.Parse<ServerStatus>(answer[0]), answer[1]);
    }

    protected override async Task ShutDownAsync()
    {
        try
        {
            await Node.StopAsync();
        }
        catch (TopologyException) when (!Node.IsRunning)
        {
            // pg_ctl fails if the agent's fence kills the server during the shutdown.
        }
    }

    protected override async Task LaunchAsync(bool isWritable)
    {
        // The service of a joined host runs this first. It does nothing without elections.
        if (hasAgent)
        {
            var command = AgentExecutable.Command;
            var file = Path.Combine(Node.Folder, "agent.json");
            await Shell.RunAsync(
                command[0],
                [.. command[1..], "--before-start", "--config", file],
                CancellationToken.None
            );
        }

        // An agent may have been quicker.
        if (!Node.IsRunning)
        {
            await Node.StartAsync();
        }
    }
}
