using System.Net.Sockets;
using System.Text;
using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Callers who ask for more than they get, while databases are watched.</summary>
public sealed class BusyApiTests
{
    private const int PollSeconds = 2;
    private const int Kinds = 3;

    private static readonly TimeSpan Long = TimeSpan.FromSeconds(10);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Databases_are_watched_on_time_and_a_dead_primary_is_answered_meanwhile()
    {
        var topology = new TopologyOptions { Flavor = ServerFlavor.MariaDb, Layout = TopologyLayout.ThreeNodes };
        await using var fleet = await Fleet.StartAsync(
            topology,
            o => o with { InstancePollSeconds = PollSeconds },
            Cancelled
        );
        using var stop = new CancellationTokenSource();
        var callers = Enumerable
            .Range(0, 2 * Kinds)
            .Select(i => Task.Run(() => AskAsync(fleet.Options.ListenAddress, i, stop.Token), Cancelled))
            .ToList();
        var silent = await OpenAsync(fleet.Options.ListenAddress, 200);
        try
        {
            var oldest = TimeSpan.Zero;
            for (var start = DateTimeOffset.UtcNow; DateTimeOffset.UtcNow - start < Long; )
            {
                var seen = (await fleet.Store.Heartbeats.FindAsync(fleet.ClusterId, Cancelled))!.At;
                oldest = TimeSpan.FromTicks(Math.Max(oldest.Ticks, (DateTimeOffset.UtcNow - seen).Ticks));
                await Task.Delay(50, Cancelled);
            }

            Output.Write($"The oldest round of probes was {oldest.TotalSeconds:F1} s old.");
            Assert.True(oldest < TimeSpan.FromSeconds(2 * PollSeconds + 2), $"{oldest}");
            fleet.Topology.Primary.Kill();
            await fleet.AssertSucceededAsync(await fleet.WaitForRecoveryAsync());
        }
        finally
        {
            await stop.CancelAsync();
            silent.ForEach(client => client.Dispose());
        }

        var refusals = await Task.WhenAll(callers);
        Output.Write($"Refused: {string.Join(", ", refusals)}.");
        Assert.All(refusals.Index().Where(caller => caller.Index % Kinds > 0), caller => Assert.True(caller.Item > 10));
    }

    /// <summary>Asks for one thing over and over: for everything there is, with a body that is too large, or with a path that is too long.</summary>
    /// <returns>How often it was refused.</returns>
    private static async Task<int> AskAsync(string address, int number, CancellationToken stop)
    {
        using var http = new HttpClient
        {
            BaseAddress = new Uri($"http://{address}/api/v2/"),
            Timeout = TimeSpan.FromSeconds(30),
        };
        var (body, refused) = (new string('[', (1 << 20) + 1), 0);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                using var response = await (
                    (number % Kinds) switch
                    {
                        0 => http.GetAsync("instances", stop),
                        1 => http.PostAsync(
                            "alerts/prometheus",
                            new StringContent(body, Encoding.UTF8, "application/json"),
                            stop
                        ),
                        _ => http.GetAsync("instances?cluster=" + new string('a', 9000), stop),
                    }
                );
                if ((int)response.StatusCode is 413 or 414)
                {
                    refused++;
                }
            }
            catch (HttpRequestException)
            {
                // The server closes a connection on which more comes than it reads.
                refused++;
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                break;
            }
        }

        return refused;
    }

    /// <summary>Connections that begin a request and never end it.</summary>
    private static async Task<List<TcpClient>> OpenAsync(string address, int count)
    {
        var parts = address.Split(':');
        var clients = new List<TcpClient>();
        for (var i = 0; i < count; i++)
        {
            var client = new TcpClient();
            clients.Add(client);
            await client.ConnectAsync(parts[0], int.Parse(parts[1]), Cancelled);
            await client.GetStream().WriteAsync("GET /api/v2/clusters HTTP/1.1\r\nHost: x\r\n"u8.ToArray(), Cancelled);
        }

        return clients;
    }
}
