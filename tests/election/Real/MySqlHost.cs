using System.Data.Common;
using Ham4Db.Core.Determinism;
using Ham4Db.ElectionServers;
using Ham4Db.ElectionServers.MySql;
using Ham4Db.Topologies;
using MySqlConnector;

namespace Ham4Db.Election.Tests.Real;

internal sealed class MySqlHost(Topology topology, DatabaseServer server, Func<string, RealHost> peerOf)
    : RealHost($"db{server.ServerNumber}", server, peerOf)
{
    private const string AgentUser = "agent";

    // A server has one snapshot at a time, and two followers may need it.
    private static readonly SemaphoreSlim Copying = new(1, 1);

    public DatabaseServer Database => server;

    public override int? ProcessId => server.IsRunning ? server.Pid : null;

    public override string LogPath => server.ErrorLogPath;

    protected override string DataFolder => Path.Combine(server.Folder, "data");

    protected override string Table => $"{topology.DemoSchema}.writes";

    private MemberOptions Options => new(Name, AgentAddress, topology.ReplicationUser, topology.ReplicationPassword);

    // The agent uses the socket, whose failures differ from those of TCP.
    private string AgentAddress =>
        new MySqlConnectionStringBuilder
        {
            Server = server.SocketPath,
            ConnectionProtocol = MySqlConnectionProtocol.UnixSocket,
            UserID = AgentUser,
            Password = topology.ManagerPassword,
        }.ConnectionString;

    /// <summary>Starts asynchronously replicating servers that will be inert after their next start.</summary>
    public static async Task<(IAsyncDisposable, RealHost[])> StartAllAsync(
        ServerFlavor flavor,
        TopologyLayout layout,
        Func<string, RealHost> peerOf
    )
    {
        IReadOnlyList<string> settings = [.. ProtectedSettings.Of(flavor), .. MySqlMember.InertStart];
        var options = new TopologyOptions
        {
            Flavor = flavor,
            Layout = layout,
            SemiSync = false,
            ExtraSettings = Enumerable.Range(0, layout.SourceOf.Count).ToDictionary(index => index, _ => settings),
        };
        Assert.SkipWhen(options.WhyUnavailable is not null, options.WhyUnavailable ?? "");
        var topology = await Topology.StartAsync(options, Eventually.Token);
        return (topology, [.. topology.Servers.Select(server => new MySqlHost(topology, server, peerOf))]);
    }

    public override async Task PrepareAsync()
    {
        if (server == topology.Primary)
        {
            await server.ExecuteAsync(
                $"CREATE USER {AgentUser} IDENTIFIED BY '{topology.ManagerPassword}'; GRANT ALL ON *.* TO {AgentUser} WITH GRANT OPTION"
            );
        }

        var granted = $"SELECT COUNT(*) FROM mysql.user WHERE User = '{AgentUser}' AND Grant_priv = 'Y'";
        await Eventually.UntilAsync(async () => await server.QueryAsync<int>(granted) == 1);
    }

    public override async Task<DbConnection> BlockApplierAsync()
    {
        var connection = await server.OpenAsync(Eventually.Token);
        await using var command = new MySqlCommand($"BEGIN; SELECT * FROM {Table} LOCK IN SHARE MODE", connection);
        await command.ExecuteNonQueryAsync(Eventually.Token);
        return connection;
    }

    /// <summary>Removes the end of the stopped server's latest relay log, as a power failure can.</summary>
    public void TearRelayLog()
    {
        var latest = Directory.GetFiles(DataFolder, "*relay*.0*").Max(StringComparer.Ordinal)!;
        using var file = File.OpenWrite(latest);
        file.SetLength(file.Length - 10);
    }

    protected override IMemberServer CreateAdapter() => new MySqlMember(Options, server.Folder, this);

    protected override DbConnection CreateApplicationConnection() =>
        new MySqlConnection(AddressFor(topology.AppUser, topology.AppPassword));

    protected override async Task<bool> ShutDownAsync(TimeSpan timeout)
    {
        if (!await StopHook.PrepareAsync(Options))
        {
            return false;
        }

        return await server.StopAsync().EndsWithinAsync(timeout, TimeProvider.System);
    }

    protected override Task LaunchAsync() => server.RestartAsync();

    // A snapshot stands for the agent's backup tools, which the suites of rebuilds test.
    protected override async Task CopyFromAsync(RealHost source)
    {
        await Copying.WaitAsync(CancellationToken.None);
        try
        {
            await source.TakeSnapshotAsync();
            Directory.Delete(DataFolder, recursive: true);
            Directory.Move(((MySqlHost)source).DataFolder + ".copy", DataFolder);
            File.Delete(Path.Combine(DataFolder, "auto.cnf"));
        }
        finally
        {
            Copying.Release();
        }
    }

    private string AddressFor(string user, string password) =>
        new MySqlConnectionStringBuilder
        {
            Server = server.Host,
            Port = (uint)server.Port,
            UserID = user,
            Password = password,
            AllowPublicKeyRetrieval = true,
            Pooling = false,
            DefaultCommandTimeout = 0,
        }.ConnectionString;
}
