using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Ham4Db.Production.Tests;

/// <summary>What three managers with their store on the cluster cost a DBA, when nothing happens and when something does.</summary>
public sealed class QuietGuestTests(Supplies supplies)
{
    private const string Receiver = """
        cat >/root/receiver.py <<'END'
        import http.server, json
        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                event = json.loads(self.rfile.read(int(self.headers['Content-Length'])))
                fields = [event['data'].get(name) or '-' for name in ('incidentId', 'failedHost', 'failureType')]
                print(event['type'].removeprefix('io.ham4db.'), *fields, file=open('/root/events', 'a'))
                self.send_response(204)
                self.end_headers()
        http.server.HTTPServer(('127.0.0.1', 8080), Receiver).serve_forever()
        END
        systemd-run --quiet python3 /root/receiver.py
        sed -i '0,/^{/s||{ "Webhooks": [{ "Name": "own", "Url": "http://127.0.0.1:8080/" }],|' /etc/ham4db/ham4db.conf.json
        ham4db configuration reload
        """;

    private static readonly string[] Managers = ["m1", "m2", "m3"];

    [Theory, LongData("mariadb"), LongData("postgresql")]
    public async Task An_idle_cluster_hardly_grows_and_one_incident_is_one_record_and_one_alert(string engine)
    {
        await using var lab = new Lab(supplies, engine);
        using var shop = new Shop(lab);
        await lab.AddAsync([.. Managers, "lb1", .. shop.Servers]);
        await shop.FollowManualAsync();
        await Task.WhenAll(Managers.Select(manager => lab.RunAsync(manager, Receiver)));
        await AssertIdleAsync(lab);
        await shop.StartWritingAsync();

        await shop.SurviveAsync("rolling restart", () => shop.RunAsync("m1", "ham4db rolling-restart shop"));
        Assert.All(await TakeEventsAsync(lab), line =>
            Assert.StartsWith("post-graceful-takeover -", line, StringComparison.Ordinal)
        );

        await shop.SurviveAsync("power failure", () => ProductionTests.FailPrimaryAsync(lab, shop, "off", "on"));
        var events = await TakeEventsAsync(lab);
        Assert.Single(events, line => line.StartsWith("post-primary-failover", StringComparison.Ordinal));
        var incident = Assert.Single(events.Select(line => line.Split(' ')[1]).Distinct());
        using var records = JsonDocument.Parse(await lab.RunAsync("m1", "ham4db recoveries shop --json"));
        var record = Assert.Single(records.RootElement.EnumerateArray(), r =>
            r.GetProperty("kind").GetString() != "plannedTakeover"
        );
        Assert.Equal(
            (incident, "succeeded"),
            (record.GetProperty("incidentId").GetString(), record.GetProperty("result").GetString())
        );

        await shop.SurviveAsync("long outage", () => FailReplicasAsync(lab, shop));
        Assert.NotEmpty(await TakeEventsAsync(lab));
    }

    private static async Task AssertIdleAsync(Lab lab)
    {
        // The connections of the setup's bursts expire first.
        await Task.Delay(TimeSpan.FromSeconds(40), TestContext.Current.CancellationToken);
        var before = await ReadLogSizeAsync(lab);
        var idle = Stopwatch.StartNew();
        List<int> connections = [];

        // PostgreSQL logs whole pages after each checkpoint, so only a whole checkpoint interval shows its rate.
        while (idle.Elapsed < TimeSpan.FromMinutes(lab.IsPostgreSql ? 5 : 1))
        {
            var sessions = await lab.QueryAsync(
                "db1",
                lab.IsPostgreSql
                    ? "SELECT usename FROM pg_stat_activity"
                    : "SELECT user FROM information_schema.processlist"
            );
            connections.Add(sessions.Split('\n').Count(user => user is "ham4db_store" or "ham4db_manager_a"));
            await Task.Delay(TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
        }

        var megabytesADay = (await ReadLogSizeAsync(lab) - before) / 1e6 / idle.Elapsed.TotalDays;
        Say($"idle: {megabytesADay:F0} MB of log a day; connections: {string.Join(' ', connections)}");
        Assert.InRange(megabytesADay, 0, 100);
        Assert.InRange(connections.Order().ElementAt(connections.Count / 2), 3, 12);
    }

    private static async Task<long> ReadLogSizeAsync(Lab lab)
    {
        var size = lab.IsPostgreSql
            ? await lab.QueryAsync("db1", "SELECT pg_current_wal_insert_lsn() - '0/0'")
            : (await lab.QueryAsync("db1", "SHOW MASTER STATUS")).Split('\t')[1];
        return long.Parse(size, CultureInfo.InvariantCulture);
    }

    // Every manager loses the store for longer than it waits for another one's alert.
    private static async Task FailReplicasAsync(Lab lab, Shop shop)
    {
        var replicas = shop.Servers.Except([await shop.FindPrimaryAsync()]).ToList();
        await lab.ControlAsync(["off", .. replicas]);
        await Task.Delay(TimeSpan.FromSeconds(50), TestContext.Current.CancellationToken);
        foreach (var manager in Managers)
        {
            var status = await lab.RunAsync(manager, "ham4db status shop || true");
            Say(status);
            Assert.Contains("down", status, StringComparison.Ordinal);
            Assert.DoesNotContain("shared store", status, StringComparison.Ordinal);
        }

        await Task.WhenAll(replicas.Select(replica => lab.ControlAsync("on", replica)));
    }

    /// <summary>The events of all managers since the last call, of which none may be a repetition.</summary>
    private static async Task<List<string>> TakeEventsAsync(Lab lab)
    {
        await Task.Delay(TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
        var files = await Task.WhenAll(
            Managers.Select(manager => lab.RunAsync(manager, "touch events; cat events; rm events"))
        );
        Say(string.Join('\n', Managers.Zip(files, (manager, file) => $"{manager} sent:\n{file}")));
        var events = files.SelectMany(file => file.Split('\n', StringSplitOptions.RemoveEmptyEntries)).ToList();
        Assert.Equal(events.Distinct(), events);
        return events;
    }

    private static void Say(string text) => TestContext.Current.TestOutputHelper!.WriteLine(text);
}
