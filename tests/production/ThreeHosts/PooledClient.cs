using System.Data.Common;
using System.Diagnostics;
using Ham4Db.Topologies;
using MySqlConnector;
using Npgsql;

namespace Ham4Db.Production.Tests;

/// <summary>
/// An application that keeps its connection, and commits every 10 ms. It has TCP keepalive, as the manual asks, and no
/// timeout that a failover would reach. It is a process of its own, on the hosts' network.
/// </summary>
internal sealed class PooledClient(Lab lab) : IDisposable
{
    public const string Command = "client";

    private const int KeepaliveSeconds = 2;
    private const string ErrorMark = "error ";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly TemporaryFolder _work = new();
    private Process? _process;

    public static long Now => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private string Log => Path.Combine(_work.Path, "log");

    /// <summary>The process: it prints each row's ID and the time of its acknowledgment, and each error.</summary>
    public static async Task<int> RunAsync(string engine, string port, string password, string[] addresses)
    {
        var id = 0L;
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                await using var connection = Connect(engine, addresses[attempt % addresses.Length], port, password);
                await connection.OpenAsync();
                while (true)
                {
                    await using var command = connection.CreateCommand();
                    command.CommandText = $"INSERT INTO ledger VALUES ({++id})";
                    await command.ExecuteNonQueryAsync();
                    Console.WriteLine($"{id} {Now}");
                    await Task.Delay(Pause);
                }
            }
            catch (Exception exception) when (exception is DbException or IOException or InvalidOperationException)
            {
                Console.WriteLine(ErrorMark + exception.Message.ReplaceLineEndings(" "));
                await Task.Delay(Pause);
            }
        }
    }

    /// <summary>Starts it on the virtual IP.</summary>
    public async Task StartAsync(Shop shop) =>
        await StartAsync(await shop.FindPrimaryAsync(), shop.RouterPort, shop.Password, [Manual.VirtualIp]);

    /// <summary>Creates its table on the primary and starts it. After each error, it tries the next address.</summary>
    public async Task StartAsync(string primary, int port, string password, IEnumerable<string> addresses)
    {
        var grant = lab.IsPostgreSql ? "; GRANT ALL ON ledger TO shop" : "";
        await lab.QueryAsync(primary, $"CREATE TABLE ledger (id BIGINT PRIMARY KEY){grant}");
        await File.WriteAllTextAsync(Log, "", TestContext.Current.CancellationToken);
        string[] program = ["dotnet", typeof(PooledClient).Assembly.Location, Command];
        _process = await CompanionProcess.StartAsync(
            [.. lab.Command, "beside", .. program, lab.Engine, $"{port}", password, .. addresses],
            Log
        );
        await UntilWritingAsync();
    }

    /// <summary>Waits until commits have succeeded for a second from now on.</summary>
    public async Task UntilWritingAsync()
    {
        var since = Now;
        while (ReadCommits().Count(commit => commit.At > since) < 50)
        {
            Assert.True(
                Now - since < Patience.TotalMilliseconds,
                $"Nothing is committed: {ReadErrors().LastOrDefault()}"
            );
            await Task.Delay(TimeSpan.FromMilliseconds(500), TestContext.Current.CancellationToken);
        }
    }

    /// <summary>The longest time between two commits, of which the second came after a time.</summary>
    public TimeSpan GapSince(long time)
    {
        var commits = ReadCommits();
        var gaps = commits.Zip(commits.Skip(1)).Where(pair => pair.Second.At > time);
        return TimeSpan.FromMilliseconds(gaps.Max(pair => pair.Second.At - pair.First.At));
    }

    public List<string> ReadErrors() =>
        [.. File.ReadLines(Log).Where(line => line.StartsWith(ErrorMark, StringComparison.Ordinal))];

    /// <summary>The number of acknowledged rows that the primary lacks.</summary>
    public async Task<int> CountLostAsync(string primary)
    {
        var acknowledged = ReadCommits().ConvertAll(commit => commit.Id);
        var rows = await lab.QueryAsync(primary, "SELECT id FROM ledger");
        return acknowledged.Except(rows.Split('\n').Select(long.Parse)).Count();
    }

    public void Dispose()
    {
        _process?.Kill(entireProcessTree: true);
        _process?.WaitForExit();
        _process?.Dispose();
        _work.Dispose();
    }

    private static DbConnection Connect(string engine, string address, string port, string password)
    {
        var common = $"Host={address};Port={port};Database=shop;Username=shop;Password={password};Pooling=false";
        return engine == "postgresql"
            ? new NpgsqlConnection(
                $"{common};Command Timeout=0;GSS Encryption Mode=Disable;Tcp Keepalive=true;Tcp Keepalive Time={KeepaliveSeconds};Tcp Keepalive Interval=1"
            )
            : new MySqlConnection($"{common};Default Command Timeout=0;Keepalive={KeepaliveSeconds}");
    }

    // The last line may be incomplete.
    private List<(long Id, long At)> ReadCommits() =>
        [
            .. File.ReadLines(Log)
                .SkipLast(1)
                .Select(line => line.Split(' '))
                .Where(words => words.Length == 2 && words.All(word => word.All(char.IsAsciiDigit)))
                .Select(words => (long.Parse(words[0]), long.Parse(words[1]))),
        ];
}
