using System.Data.Common;
using Ham4Db.Core.Model;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Topologies;
using Xunit;

namespace Ham4Db.Simulator.Contracts;

/// <summary>Real servers behind the real engine.</summary>
/// <param name="simulatedProbes">What the simulated servers showed at each comparison.</param>
internal abstract class RealRig(SimEngine kind, IEnumerable<string> simulatedProbes) : Rig(kind), IAsyncDisposable
{
    protected static readonly TopologyLayout Layout = new([-1, 0, 0]);

    private readonly Queue<string> _expected = new(simulatedProbes);

    public override TimeProvider Time => TimeProvider.System;

    public override InstanceKey Key(int server) => new(Engine.Engine, At(server).Host, At(server).Port);

    public override void Kill(int server) => At(server).Kill();

    public override Task StartAsync(int server) => At(server).StartAgainAsync(CancellationToken.None);

    public override void Hang(int server) => At(server).Hang();

    public override void Resume(int server) => At(server).Resume();

    public override async Task<bool> InsertAsync(int server, long row)
    {
        await using var connection = ConnectAsApplication(At(server));
        try
        {
            await RunAsync(connection, $"INSERT INTO writes (id, token) VALUES ({row}, 'contract')");
            return true;
        }
        catch (DbException)
        {
            return false;
        }
    }

    public override async Task<bool> HasRowAsync(int server, long row)
    {
        await using var connection = ConnectAsApplication(At(server));
        return await RunAsync(connection, $"SELECT 1 FROM writes WHERE id = {row}") is not null;
    }

    public override async Task CompareAsync()
    {
        var simulated = _expected.Dequeue();
        var real = "";
        var isSame = await EventuallyAsync(async () => (real = await DescribeAsync()) == simulated);
        Assert.True(
            isSame,
            $"With {_expected.Count} comparisons left, the real servers show\n{real}\nand the simulated ones\n{simulated}"
        );
    }

    public abstract ValueTask DisposeAsync();

    protected abstract IDatabaseServer At(int server);

    protected abstract DbConnection ConnectAsApplication(IDatabaseServer server);

    private static async Task<object?> RunAsync(DbConnection connection, string sql)
    {
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.CommandTimeout = 0;
        return await command.ExecuteScalarAsync();
    }
}
