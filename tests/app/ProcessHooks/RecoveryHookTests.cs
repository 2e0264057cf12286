using System.Text.Json;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Events;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Configuration;
using Ham4Db.Functions.Tests.Webhooks;
using Ham4Db.Functions.Tests.Webhooks.Fixtures;
using Ham4Db.Topologies;
using Microsoft.AspNetCore.Builder;

namespace Ham4Db.Functions.Tests.ProcessHooks;

/// <summary>Which hooks a manager or a receiver runs, and what their failures mean.</summary>
public sealed class RecoveryHookTests : IDisposable
{
    private readonly ConfigurationFolder _folder = new();

    private string Log => Path.Combine(_folder.Working, "log");

    private string[] Lines => File.Exists(Log) ? File.ReadAllLines(Log) : [];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_switchover_runs_each_hook_once_and_in_order()
    {
        await using var host = await ApiHost.StartAsync(WithHooks);
        await host.AddClusterAsync("db", alias: "shop");

        _ = (await host.GetAsync("/api/graceful-master-takeover-auto/shop/db3/3306")).Ok;

        Assert.Equal(["planned db3", "pre DeadMaster db1", "primary db3", "post true", "switched"], Lines);
    }

    [Fact]
    public async Task A_failing_pre_hook_aborts_and_recover_lite_gets_past_it()
    {
        await using var host = await ApiHost.StartAsync(o =>
            WithHooks(o) with
            {
                PreFailoverProcesses = ["false &", "echo no power; exit 7", Write("never")],
            }
        );
        var keys = await host.AddClusterAsync("db");
        await host.KillAsync(keys[0]);

        Assert.Contains(
            "hook 2 failed with exit status 7. Output: no power",
            (await host.GetAsync("/api/recover/db1/3306")).Error
        );
        Assert.All(keys.Skip(1), key => Assert.True(host.Fleet[key] is { IsReadOnly: true, IsReceiving: true }));
        _ = (await host.GetAsync("/api/recover-lite/db1/3306")).Ok;
        Assert.Equal(["unsuccessful"], Lines);
    }

    [Fact]
    public async Task A_failing_post_hook_degrades_and_a_background_hook_outlives_the_recovery()
    {
        await using var host = await ApiHost.StartAsync(o =>
            WithHooks(o) with
            {
                PostMasterFailoverProcesses = ["exit 1", $"until test -e {Log}.go; do sleep 0.1; done; echo late &"],
            }
        );
        var recovery = await FailOverAsync(host);

        Assert.Equal("degraded", DeliveryTests.Text(recovery, "result"));
        Assert.Contains("hook 1 failed", recovery.GetProperty("errors").GetRawText());
        Assert.Equal(["pre DeadMaster db1", "post true"], Lines);
        _folder.Write("work/log.go", "");
        var path = $"/api/v2/recoveries/{DeliveryTests.Text(recovery, "uid")}";
        await DeliveryTests.UntilAsync(async () =>
            (await host.GetAsync(path)).Text.Contains("Output: late", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Without_the_setting_nothing_runs_and_the_check_and_the_recovery_say_so()
    {
        await using var host = await ApiHost.StartAsync(o => WithHooks(o) with { RunProcessHooks = false });
        var recovery = await FailOverAsync(host);

        Assert.Empty(Lines);
        Assert.Contains("hooks will not run", recovery.GetProperty("errors").GetRawText());
        var check = await host.GetAsync($"/api/v2/clusters/{await DeliveryTests.ClusterAsync(host)}/check");
        var line = Assert.Single(check.Raw.GetProperty("lines").EnumerateArray(), l =>
            DeliveryTests.Text(l, "topic") == "hooks"
        );
        Assert.Equal("fail", DeliveryTests.Text(line, "status"));
    }

    [Fact]
    public async Task Intermediate_sources_have_their_own_hooks()
    {
        await using var host = await ApiHost.StartAsync(WithHooks);
        var keys = await host.AddClusterAsync("db");
        host.Fleet[keys[2]].Source = keys[1];
        await host.ProbeAsync();

        _ = (await host.GetAsync("/api/take-master/db3/3306")).Ok;
        await host.ProbeAsync();
        await host.KillAsync(keys[2]);
        _ = (await host.GetAsync("/api/recover/db3/3306")).Ok;

        Assert.Equal("took db3:3306 db2:3306", Lines[0]);
        Assert.StartsWith("pre DeadIntermediateMaster", Lines[1]);
        Assert.Equal(["intermediate db1", "post true"], Lines[2..]);
    }

    [Fact]
    public async Task A_receiver_runs_the_hooks_of_a_failover_and_repeats_a_failure_on_replay()
    {
        await using var receiver = await ReceiveAsync(
            WithHooks(new()) with
            {
                PostFailoverProcesses = [$"test -e {Log}.go || exit 4"],
            }
        );
        await using var host = await DeliveryTests.StartAsync(Endpoint(receiver));

        await FailOverAsync(host);

        await DeliveryTests.UntilAsync(async () =>
            (await host.GetAsync("/api/v2/webhook-deliveries")).Text.Contains("exit status 4", StringComparison.Ordinal)
        );
        Assert.Equal(["pre DeadMaster db1", "primary db2"], Lines);

        _folder.Write("work/log.go", "");
        await host.SendAsync(HttpMethod.Post, "/api/v2/webhook-deliveries/replay");
        await DeliveryTests.UntilAsync(async () =>
            !await host.Store.Deliveries.ListQueuedAsync(ApiHost.Cancellation).AnyAsync(ApiHost.Cancellation)
        );
        Assert.Equal(["pre DeadMaster db1", "primary db2", "primary db2"], Lines);
    }

    [Fact]
    public async Task A_receiver_runs_nothing_unsigned_repeated_or_outdated_even_after_a_restart()
    {
        var clock = new JumpingClock();
        using var sender = new WebhookSender(clock);
        var older = Hooks.Event() with { Fields = Hooks.Event().Fields with { Epoch = 1 } };
        var newer = older with { Id = "2", At = older.At.AddMinutes(1), Fields = older.Fields with { Epoch = 2 } };
        await using (var first = await ReceiveAsync(WithHooks(new())))
        {
            await Task.WhenAll(SendAsync(Endpoint(first), newer), SendAsync(Endpoint(first), newer));
        }

        await using var receiver = await ReceiveAsync(WithHooks(new()));
        var (endpoint, fresh) = (Endpoint(receiver), newer with { Id = "3" });
        Assert.Equal(200, await SendAsync(endpoint, newer));
        Assert.Equal(410, await SendAsync(endpoint, older));
        Assert.Equal(400, await SendAsync(endpoint with { Format = "slack" }, fresh));
        Assert.Equal(401, await SendAsync(endpoint with { Secrets = [] }, fresh));
        Assert.Equal(401, await SendAsync(endpoint with { Secrets = [Hooks.NewSecret] }, fresh));
        clock.Jump(TimeSpan.FromMinutes(-6));
        Assert.Equal(401, await SendAsync(endpoint, fresh));
        Assert.Equal(["primary db2", "post false"], Lines);

        async Task<int?> SendAsync(WebhookEndpoint to, HookEvent hook) =>
            (await sender.SendAsync(to, hook, ApiHost.Cancellation)).Status;
    }

    [Fact]
    public async Task A_receiver_answers_before_a_detection_hook_ends()
    {
        await using var receiver = await ReceiveAsync(
            WithHooks(new()) with
            {
                OnFailureDetectionProcesses = [$"until test -e {Log}; do sleep 0.1; done; {Write("detected")}"],
                PreFailoverProcesses = [Write("pre")],
            }
        );

        Assert.Equal(200, await StatusAsync(receiver, Hooks.Event(HookPoint.Detection)));
        Assert.Equal(200, await StatusAsync(receiver, Hooks.Event(HookPoint.PreFailover)));

        var ledger = Path.Combine(_folder.Working, ReceiverHost.LedgerFile);
        await DeliveryTests.UntilAsync(async () =>
            (await File.ReadAllTextAsync(ledger, ApiHost.Cancellation)).Contains(
                "1-detection",
                StringComparison.Ordinal
            )
        );
        Assert.Contains("detected", Lines);
    }

    [Fact]
    public async Task A_receiver_that_cannot_write_its_ledger_approves_and_refuses_an_overtaken_event()
    {
        Directory.CreateDirectory(Path.Combine(_folder.Working, ReceiverHost.LedgerFile + ".new"));
        await using var receiver = await ReceiveAsync(WithHooks(new()));
        var post = Hooks.Event() with { Fields = Hooks.Event().Fields with { Epoch = 1 } };
        var pre = new HookEvent(
            "2",
            HookPoint.PreFailover,
            post.At.AddSeconds(1),
            post.Fields with
            {
                Epoch = 2,
                FailedHost = "db2",
            }
        );

        Assert.Equal(200, await StatusAsync(receiver, pre));
        Assert.Equal(410, await StatusAsync(receiver, post));
        Assert.Equal(["pre DeadMaster db2"], Lines);
    }

    private static async Task<int?> StatusAsync(WebApplication receiver, HookEvent hook)
    {
        using var sender = new WebhookSender(TimeProvider.System);
        return (await sender.SendAsync(Endpoint(receiver), hook, ApiHost.Cancellation)).Status;
    }

    private static WebhookEndpoint Endpoint(WebApplication receiver) =>
        new()
        {
            Name = "router",
            Url = receiver.Urls.First(),
            Secrets = [Hooks.Secret],
            Events = ["pre-failover", "post-failover"],
            TimeoutSeconds = 60,
        };

    private async Task<WebApplication> ReceiveAsync(Ham4DbOptions options)
    {
        var app = ReceiverHost.Build(
            options with
            {
                DataFolder = _folder.Working,
            },
            new("127.0.0.1", 0),
            [Hooks.Secret],
            _ => { }
        );
        await app.StartAsync(ApiHost.Cancellation);
        return app;
    }

    private static async Task<JsonElement> FailOverAsync(ApiHost host)
    {
        var keys = await host.AddClusterAsync("db");
        await host.KillAsync(keys[0]);
        _ = (await host.GetAsync("/api/recover/db1/3306")).Ok;
        return (await host.GetAsync("/api/v2/recoveries")).Raw[0];
    }

    private string Write(string words) => $"echo {words} >>{Log}";

    private Ham4DbOptions WithHooks(Ham4DbOptions options) =>
        options with
        {
            RunProcessHooks = true,
            PreGracefulTakeoverProcesses = [Write("planned {successorHost}")],
            PreFailoverProcesses = [Write("pre {failureType} {failedHost}")],
            PostMasterFailoverProcesses = [Write("primary $ORC_SUCCESSOR_HOST")],
            PostIntermediateMasterFailoverProcesses = [Write("intermediate {successorHost}")],
            PostFailoverProcesses = [Write("post {isSuccessful}")],
            PostGracefulTakeoverProcesses = [Write("switched")],
            PostUnsuccessfulFailoverProcesses = [Write("unsuccessful")],
            PostTakeMasterProcesses = [Write("took $1 $ORC_FAILED_HOST")],
        };
}
