using System.Text.Json;
using System.Text.Json.Nodes;
using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Faults;

/// <summary>What operators do, through the API or with SQL. A refusal is not a violation.</summary>
internal sealed class OperatorActions(Site site)
{
    private const int ReattachAttempts = 10;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan JobLead = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan JobPatience = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan RestartPatience = TimeSpan.FromSeconds(40);

    public HashSet<Server> TakenOut { get; } = [];

    public HashSet<Server> Forgotten { get; } = [];

    private World World => site.World;

    private string Cluster => $"clusters/{site.ClusterId}";

    public Task RunAsync(Blow blow) =>
        blow.Kind switch
        {
            FaultKind.Switchover when site.Setup.SchedulesWork => RunJobAsync(
                blow,
                "a switchover",
                new() { ["kind"] = "switchover" }
            ),
            FaultKind.RollingRestart when site.Setup.SchedulesWork => RunJobAsync(
                blow,
                "a rolling restart",
                new() { ["kind"] = "rollingRestart" }
            ),
            FaultKind.Switchover => RequestAsync(
                blow,
                "requests a switchover",
                $"{Cluster}/takeover?wait=20",
                """{"auto":true}"""
            ),
            FaultKind.ForceFailover => RequestAsync(
                blow,
                "forces a failover",
                $"{Cluster}/force-failover?wait=20",
                "{}"
            ),
            FaultKind.Rebuild => RequestAsync(
                blow,
                $"rebuilds {blow.Server}",
                $"{Cluster}/rebuilds",
                $$"""{"instance":"{{blow.Server.Key()}}","confirm":true}"""
            ),
            FaultKind.RollingRestart => RestartAllAsync(blow),
            FaultKind.DetachReplica => DetachAsync(blow),
            FaultKind.StopReplica => StopReplicationAsync(blow),
            FaultKind.ForgetServer => ForgetAsync(blow),
            _ => throw new NotSimulatedException($"The fault {blow.Kind}"),
        };

    private static string? Text(ApiResponse? response, string name) =>
        response is { Body.Length: > 0 } ? JsonElement.Parse(response.Body).Text(name) : null;

    private static void SetReplicating(Server server, bool isOn)
    {
        switch (server)
        {
            case BinlogServer binlog when isOn:
                binlog.StartReceiver();
                break;
            case BinlogServer binlog:
                binlog.StopReceiver();
                break;
            case PostgreSqlServer { IsStandby: true } standby:
                standby.SetSource(standby.SourceHost, isStopped: !isOn);
                break;
        }
    }

    private Task<ApiResponse?> CallAsync(Blow blow, string path, string? body, string? method = null)
    {
        var manager = blow.Manager.Listening is null
            ? site.Managers.Find(one => one.Listening is not null)
            : blow.Manager;
        return (manager ?? blow.Manager).CallAsync(path, body, RequestTimeout, method);
    }

    /// <summary>Whether the cluster has a job that has not ended, or no manager says.</summary>
    private async Task<bool> HasOpenJobAsync(Blow blow)
    {
        if (await CallAsync(blow, $"{Cluster}/jobs", body: null) is not { Status: 200 } response)
        {
            return true;
        }

        var jobs = JsonElement.Parse(response.Body).EnumerateArray().ToList();
        var isOpen = jobs.Exists(job => job.Text("state") is "scheduled" or "running");
        if (!isOpen && World.IsVerbose)
        {
            jobs.ForEach(job =>
                World.Transcript.Add((World.Now, $"    Job {job.Text("state")}: {job.Text("message")}"))
            );
        }

        return isOpen;
    }

    /// <summary>Starts or schedules a job, and waits for its end.</summary>
    public async Task RunJobAsync(Blow blow, string what, JsonObject job)
    {
        if (site.Setup.SchedulesWork)
        {
            job["at"] = World.Scheduler.Nature.Clock.GetUtcNow() + JobLead;
        }

        var verb = site.Setup.SchedulesWork ? "schedules" : "starts";
        await RequestAsync(blow, $"{verb} {what}", $"{Cluster}/jobs", job.ToJsonString());
        var end = World.Now + JobPatience;
        while (World.Now < end && await HasOpenJobAsync(blow))
        {
            await World.Scheduler.DelayAsync(TimeSpan.FromSeconds(1));
        }
    }

    public async Task<bool> RequestAsync(Blow blow, string what, string path, string body)
    {
        blow.Tell($"an operator {what}");
        var response = await CallAsync(blow, path, body);
        World.Tell($"the operator gets {(response is null ? "no response" : $"HTTP {response.Status}")}");
        if (World.IsVerbose && response is { Status: >= 300 })
        {
            World.Transcript.Add((World.Now, $"    {Text(response, "detail")}"));
        }

        return response is { Status: 200 or 201 };
    }

    private async Task RestartAllAsync(Blow blow)
    {
        var path = $"{Cluster}/rolling-restart";
        await RequestAsync(blow, "requests a rolling restart", path, "{}");
        var end = World.Now + RestartPatience;
        while (World.Now < end && Text(await CallAsync(blow, path, body: null), "state") == "running")
        {
            await World.Scheduler.DelayAsync(TimeSpan.FromSeconds(1));
        }
    }

    // The status suggests this for a server that is down. It is discovered again if it replicates after its return.
    private async Task ForgetAsync(Blow blow)
    {
        var primary = World.Servers.MaxBy(server => server.Reign);
        if (World.Servers.Find(server => server.Phase == ServerPhase.Down && server != primary) is not { } down)
        {
            return;
        }

        blow.Tell($"an operator forgets {down}");
        TakenOut.Add(down);
        Forgotten.Add(down);
        await CallAsync(blow, $"instances/{down.Key()}", body: null, method: "DELETE");
    }

    private async Task DetachAsync(Blow blow)
    {
        var (server, instance) = (blow.Server, $"instances/{blow.Server.Key()}");
        TakenOut.Add(server);
        var isDone = await RequestAsync(blow, $"detaches {server}", $"{instance}/detach-replica", "{}");
        if (!isDone)
        {
            // A manager that restarts completes the request, and the operator then has to reattach the replica.
            await World.Scheduler.UntilAsync(
                () => site.Managers.TrueForAll(manager => manager.Listening is { IsRunning: true }),
                JobPatience
            );
            await World.Scheduler.UntilAsync(IsDetached, RequestTimeout);
        }

        await World.Scheduler.DelayAsync(blow.Fault.Duration);
        for (var attempt = 0; attempt < ReattachAttempts && IsDetached(); attempt++)
        {
            await RequestAsync(blow, $"reattaches {server}", $"{instance}/reattach-replica", "{}");
            await World.Scheduler.DelayAsync(TimeSpan.FromSeconds(IsDetached() ? 2 : 0));
        }

        // A request that was not answered may still detach it, so only a replica that streams is back for certain.
        if (await World.Scheduler.UntilAsync(() => server.Receiver.IsConnected, TimeSpan.FromSeconds(1)))
        {
            TakenOut.Remove(server);
        }

        bool IsDetached() =>
            server is BinlogServer { SourceHost: ['/', ..] } or PostgreSqlServer { SourceHost: ['/', ..] };
    }

    // The operator restarts it only if nobody has changed its source, because that could undo a failover's safeguard.
    private async Task StopReplicationAsync(Blow blow)
    {
        var server = blow.Server;
        if (!server.IsResponsive || server.Receiver.Link?.Source is not { } source)
        {
            return;
        }

        TakenOut.Add(server);
        var reign = World.Servers.Max(one => one.Reign);
        await blow.DuringAsync($"an operator stops the receiver of {server}", () => Run(isOn: false), () => { });
        if (
            server.IsResponsive
            && source.AcceptsWrites
            && source.IsResponsive
            && source.Reign == reign
            && World.Servers.Max(one => one.Reign) == reign
        )
        {
            Run(isOn: true);
            TakenOut.Remove(server);
        }

        void Run(bool isOn) => server.Process.Post(() => SetReplicating(server, isOn));
    }
}
