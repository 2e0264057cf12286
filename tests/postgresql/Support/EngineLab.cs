using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Topologies.PostgreSql;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Tests.Support;

/// <summary>The engine alone, with the documented account, towards real servers.</summary>
public sealed class EngineLab : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private EngineLab(PostgreSqlTopology topology) =>
        (Topology, Engine) = (
            topology,
            HasGrants(topology)
                ? NewEngine()
                : NewEngine(PostgreSqlAccounts.ManagerUser, PostgreSqlAccounts.ManagerPassword)
        );

    public PostgreSqlTopology Topology { get; }

    public PostgreSqlEngine Engine { get; }

    /// <summary>One that remembers nothing, as after a restart of the service.</summary>
    public static PostgreSqlEngine NewEngine(
        string user = DocumentedRights.User,
        string password = DocumentedRights.Password
    ) =>
        new(
            new PostgreSqlEngineOptions
            {
                User = user,
                Password = password,
                SslMode = "disable",
            },
            TimeProvider.System,
            NullLogger<PostgreSqlEngine>.Instance
        );

    public static async Task<EngineLab> StartAsync(PostgreSqlTopologyOptions options)
    {
        if (options.WhyUnavailable is { } why)
        {
            Assert.Skip(why);
        }
        var lab = new EngineLab(await PostgreSqlTopology.StartAsync(options));
        if (!HasGrants(lab.Topology))
        {
            return lab;
        }
        await lab.Topology.Primary.ExecuteAsync(DocumentedRights.Statements);
        foreach (var standby in lab.Topology.Nodes.Skip(1))
        {
            await EventuallyAsync("it has the account", async () =>
                await standby.QueryAsync<long>(
                    $"SELECT count(*) FROM pg_roles WHERE rolname = '{DocumentedRights.User}'"
                ) == 1
            );
        }
        return lab;
    }

    public InstanceKey Key(int node) =>
        new(DatabaseEngine.PostgreSql, Topology.Nodes[node].Host, Topology.Nodes[node].Port);

    public Task<IInstanceSession> OpenAsync(int node) =>
        Engine.OpenSessionAsync(Key(node), Patience, CancellationToken.None);

    public async Task<InstanceSnapshot> ProbeAsync(int node, PostgreSqlEngine? engine = null)
    {
        var outcome = await (engine ?? Engine).ProbeAsync(Key(node), Patience, CancellationToken.None);
        return outcome.Snapshot ?? throw new InvalidOperationException(outcome.Failure!.Message);
    }

    /// <summary>A client of an account.</summary>
    public async Task<NpgsqlConnection> ConnectAsync(int node, string user, string password, string options = "")
    {
        var connection = new NpgsqlConnection(
            new NpgsqlConnectionStringBuilder(Topology.Nodes[node].ConnectionString)
            {
                Username = user,
                Password = password,
                Options = options,
            }.ConnectionString
        );
        await connection.OpenAsync();
        return connection;
    }

    /// <summary>Starts one of PostgreSQL's programs that receives from a node until it is disposed.</summary>
    public ConsumerProgram Consume(int node, string program, params string[] arguments) =>
        new(Topology, Topology.Nodes[node], program, arguments);

    public static async Task EventuallyAsync(string what, Func<Task<bool>> condition)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            if (watch.Elapsed > Patience)
            {
                throw new TimeoutException($"Waited in vain: {what}.");
            }
            await Task.Delay(20);
        }
    }

    // Before 15 the manager is a superuser.
    private static bool HasGrants(PostgreSqlTopology topology) => topology.Primary.MajorVersion >= 15;

    public async ValueTask DisposeAsync()
    {
        Engine.Dispose();
        await Topology.DisposeAsync();
    }
}
