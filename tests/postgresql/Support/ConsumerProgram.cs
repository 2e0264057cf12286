using System.Diagnostics;
using System.Globalization;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Engines.PostgreSql.Tests.Support;

/// <summary>pg_receivewal, pg_recvlogical or pg_basebackup, as people run them beside standbys.</summary>
public sealed class ConsumerProgram : IDisposable
{
    private readonly Process _process;

    public ConsumerProgram(PostgreSqlTopology topology, PostgreSqlNode node, string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(
            Path.Combine(topology.BinFolder, program),
            [
                "-h",
                node.SocketFolder,
                "-p",
                node.Port.ToString(CultureInfo.InvariantCulture),
                "-U",
                PostgreSqlAccounts.ManagerUser,
                .. arguments,
            ]
        )
        {
            UseShellExecute = false,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        _process = Process.Start(start)!;
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        _process.Dispose();
    }
}
