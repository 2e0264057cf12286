using System.Diagnostics;
using System.Text.Json.Nodes;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Topologies;
using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Bench;

/// <summary>Times the agent's copy and the engine's own tool in turns. Both end with a usable directory that is flushed to disk.</summary>
internal static class CopyBench
{
    private static readonly TimeSpan Limit = TimeSpan.FromHours(1);

    public static async Task<int> RunAsync(string[] args)
    {
        var engine = BenchArguments.Find(args, "--engine") ?? "mariadb";
        var megabytes = int.Parse(BenchArguments.Find(args, "--megabytes") ?? "1024");
        var rounds = int.Parse(BenchArguments.Find(args, "--rounds") ?? "3");
        var folder = Path.Combine(Path.GetTempPath(), $"ham4db-copy-{Environment.ProcessId}");
        Console.WriteLine($"{engine}, {megabytes} MB of rows");
        await (
            engine == "postgresql"
                ? PostgreSqlAsync(folder, megabytes, rounds)
                : MySqlAsync(Enum.Parse<ServerFlavor>(engine, ignoreCase: true), folder, megabytes, rounds)
        );
        return 0;
    }

    private static async Task MySqlAsync(ServerFlavor flavor, string folder, int megabytes, int rounds)
    {
        var isMariaDb = flavor == ServerFlavor.MariaDb;
        IReadOnlyList<string> plugin = isMariaDb ? [] : ["plugin-load-add=mysql_clone.so"];
        await using var topology = await Topology.StartAsync(
            new()
            {
                Flavor = flavor,
                Folder = folder,
                Layout = new([-1, 0]),
                SemiSync = false,
                ExtraSettings = Enumerable.Range(0, 2).ToDictionary(index => index, _ => plugin),
            }
        );
        var (donor, target) = (topology.Servers[0], topology.Servers[1]);
        await using var sender = await MySqlAgent.StartAsync(donor);
        await using var receiver = await MySqlAgent.StartAsync(target);
        await donor.ExecuteAsync("CREATE SCHEMA bench; CREATE TABLE bench.filler (content longblob)");
        for (var row = 0; row < megabytes; row++)
        {
            await donor.ExecuteAsync("SET sql_log_bin = 0; INSERT INTO bench.filler VALUES (REPEAT('x', 1000000))");
        }
        var copy = Path.Combine(target.Folder, "native");
        var script =
            $"PATH={donor.Folder}/bin:$PATH; mkdir {copy}; mariadb-backup --backup --stream=xbstream --user=root --socket={donor.SocketPath} --target-dir={folder} | mbstream -x -C {copy}; mariadb-backup --prepare --target-dir={copy}";
        await CompareAsync(
            rounds,
            new(target.Host, receiver.AgentPort, UsesTls: false),
            [receiver.Pid, sender.Pid],
            donor.Port,
            isMariaDb ? sender.AgentPort : null,
            copy,
            isMariaDb
                ? () => Shell.RunAsync("bash", ["-eo", "pipefail", "-c", script], CancellationToken.None)
                : CloneAsync
        );

        async Task CloneAsync()
        {
            await using var connection = await target.OpenAsync();
            await using var command = connection.CreateCommand();
            command.CommandTimeout = 0;
            command.CommandText =
                $"SET GLOBAL clone_valid_donor_list = '{donor.Host}:{donor.Port}'; CLONE INSTANCE FROM {MySqlAgent.User}@'{donor.Host}':{donor.Port} IDENTIFIED BY '{MySqlAgent.Password}' DATA DIRECTORY = '{copy}'";
            await command.ExecuteNonQueryAsync();
        }
    }

    private static async Task PostgreSqlAsync(string folder, int megabytes, int rounds)
    {
        await using var topology = await PostgreSqlTopology.StartAsync(
            new() { Folder = folder, Layout = new([-1, 0]) }
        );
        var (donor, target) = (topology.Nodes[0], topology.Nodes[1]);
        await target.StopAsync();
        var file = await NodeAgent.ConfigureAsync(topology, target, []);
        var port = (int)JsonNode.Parse(await File.ReadAllTextAsync(file))!["Port"]!;
        using var agent = await AgentExecutable.StartWithUsAsync(file, file + ".log");
        await donor.ExecuteAsync("CREATE TABLE filler (content text)");
        for (var batch = 0; batch < megabytes; batch++)
        {
            await donor.ExecuteAsync("INSERT INTO filler SELECT repeat('x', 1000) FROM generate_series(1, 1000)");
        }
        await donor.ExecuteAsync("CHECKPOINT");
        var copy = Path.Combine(target.Folder, "native");
        await CompareAsync(
            rounds,
            new(target.Host, port, UsesTls: false),
            [agent.Id],
            donor.Port,
            donorAgentPort: null,
            copy,
            () =>
                target.RunAsync(
                    "pg_basebackup",
                    ["-D", copy, "-d", topology.ConnInfo(target, donor), "-X", "stream", "-c", "fast"]
                )
        );
    }

    private static async Task CompareAsync(
        int rounds,
        AgentAddress agent,
        int[] pids,
        int donorPort,
        int? donorAgentPort,
        string copy,
        Func<Task> tool
    )
    {
        using var client = new AgentClient(new() { Token = NodeAgent.Token });
        await WaitForAsync(client, agent);
        await Shell.RunAsync("sync", ["-f", Path.GetDirectoryName(copy)!], CancellationToken.None);
        for (var round = 1; round <= rounds; round++)
        {
            var watch = Stopwatch.StartNew();
            await tool();
            await Shell.RunAsync("sync", ["-f", copy], CancellationToken.None);
            var alone = watch.Elapsed;
            Directory.Delete(copy, recursive: true);

            var request = new ActRequest
            {
                OperationId = $"copy-{round}",
                Order = $"{round}",
                Action = Agent.Protocol.Action.Copy,
                SourceHost = agent.Host,
                SourcePort = donorPort,
                Rebuild = new()
                {
                    Confirmed = true,
                    DonorAgentHost = agent.Host,
                    DonorAgentPort = donorAgentPort ?? 0,
                },
            };
            var before = ProcessorSeconds(pids);
            watch.Restart();
            if (donorAgentPort is { } port)
            {
                request.Rebuild.Offer = await client.OfferBackupAsync(
                    agent with
                    {
                        Port = port,
                    },
                    Limit,
                    CancellationToken.None
                );
            }
            await client.ActAsync(agent, request, Limit, progress: null, CancellationToken.None);
            var managed = watch.Elapsed;
            using var process = Process.GetProcessById(pids[0]);
            var used = ProcessorSeconds(pids) - before;
            Console.WriteLine(
                $"tool {alone.TotalSeconds:F2} s, agent {managed.TotalSeconds:F2} s, ratio {managed / alone:F2}, processor time of the agents {used:F2} s, peak memory of the agent {process.PeakWorkingSet64 >> 20} MiB"
            );
            await client.ActAsync(
                agent,
                new(request) { OperationId = $"discard-{round}", Action = Agent.Protocol.Action.Discard },
                Limit,
                progress: null,
                CancellationToken.None
            );
        }
    }

    private static double ProcessorSeconds(int[] pids) =>
        pids.Sum(pid =>
        {
            using var process = Process.GetProcessById(pid);
            return process.TotalProcessorTime.TotalSeconds;
        });

    private static async Task WaitForAsync(AgentClient client, AgentAddress agent)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await client.InspectAsync(agent, Limit, CancellationToken.None);
                return;
            }
            catch (InstanceUnreachableException) when (attempt < 60)
            {
                await Task.Delay(500);
            }
        }
    }
}
