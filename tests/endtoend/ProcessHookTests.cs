using Ham4Db.EndToEnd.Tests.Support;
using Ham4Db.Functions.Records;
using Ham4Db.Topologies;

namespace Ham4Db.EndToEnd.Tests;

/// <summary>Slow hooks in the recoveries of real servers.</summary>
public sealed class ProcessHookTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-hooks-").FullName;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private string[] Lines => File.Exists($"{_folder}/log") ? File.ReadAllLines($"{_folder}/log") : [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_primary_that_returns_during_a_pre_hook_keeps_its_role()
    {
        await using var fleet = await StartAsync();
        fleet.Server(0).Hang();
        await WaitForHookAsync(fleet, times: 1);

        fleet.Server(0).Resume();
        await ReleaseAsync();

        Assert.Equal(RecoveryResult.Failed, (await fleet.WaitForRecoveryAsync()).Result);
        Assert.False(await fleet.Server(0).QueryAsync<bool>("SELECT @@read_only", Cancelled));
        Assert.Equal("detected", Lines[0]);
        Assert.Equal(["first", "waiting", "undo"], Lines.Where(line => line != "detected"));
    }

    [Fact]
    public async Task A_pre_hook_is_undone_once_the_restarted_primary_is_writable()
    {
        await using var fleet = await StartAsync();

        // Start times come in whole seconds.
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        fleet.Server(0).Kill();
        await WaitForHookAsync(fleet, times: 1);

        await fleet.Server(0).RestartAsync(readOnly: true, Cancelled);
        await ReleaseAsync();

        await fleet.WaitForAsync("the second undo", () => Task.FromResult(Lines.Count(line => line == "undo") == 2));
        Assert.False(await fleet.Server(0).QueryAsync<bool>("SELECT @@read_only", Cancelled));
        Assert.Equal(["first", "waiting", "undo", "undo"], Lines.Where(line => line != "detected"));
    }

    [LongFact]
    public async Task Post_hooks_that_found_the_new_primary_read_only_run_once_it_is_writable()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            options =>
                options with
                {
                    RunProcessHooks = true,
                    ProcessesTimeoutSeconds = 120,
                    PostMasterFailoverProcesses =
                    [
                        $"{Write("waiting")}; until test -e {_folder}/go; do sleep 0.1; done",
                        Write("{successorPort}"),
                    ],
                },
            Cancelled
        );
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        fleet.Server(0).Kill();
        await WaitForHookAsync(fleet, times: 1);
        var key = (await fleet.StateAsync()).ActiveRecovery!.Plan!.Candidate;
        var successor = fleet.Server(key == fleet.Key(1) ? 1 : 2);

        await fleet.EndHostAsync();
        await successor.StopAsync(Cancelled);
        await successor.RestartAsync(readOnly: true, Cancelled);
        await ReleaseAsync();
        await fleet.StartHostAsync(Cancelled);

        await fleet.WaitForAsync("the last hook", () => Task.FromResult(Lines[^1] == $"{successor.Port}"));
        Assert.False(await successor.QueryAsync<bool>("SELECT @@read_only", Cancelled));
    }

    [Fact]
    public async Task A_restarted_manager_repeats_only_the_interrupted_hook()
    {
        await using var fleet = await StartAsync();
        fleet.Server(0).Kill();
        await WaitForHookAsync(fleet, times: 1);

        await fleet.EndHostAsync();
        await fleet.StartHostAsync(Cancelled);
        await WaitForHookAsync(fleet, times: 2);
        await ReleaseAsync();

        var recovery = await fleet.WaitForRecoveryAsync();
        Assert.Equal(
            ["first", "waiting", "waiting", $"{recovery.Successor?.Port}"],
            Lines.Where(line => line != "detected")
        );
    }

    [Fact]
    public async Task Clients_write_during_the_pre_hooks_of_a_switchover()
    {
        await using var fleet = await StartAsync();
        var switching = fleet.SwitchOverAsync(fleet.Key(1));
        await WaitForHookAsync(fleet, times: 1);

        Assert.False(await fleet.Server(0).QueryAsync<bool>("SELECT @@read_only", Cancelled));
        await ReleaseAsync();

        Assert.Empty((await switching).Errors);
        Assert.Equal(["first", "waiting", $"{fleet.Key(1).Port}"], Lines.Where(line => line != "detected"));
    }

    [LongFact]
    public async Task A_new_primary_that_restarts_during_the_post_hook_is_made_writable_again()
    {
        await using var fleet = await Fleet.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            options =>
                options with
                {
                    RunProcessHooks = true,
                    ProcessesTimeoutSeconds = 120,
                    // No regular probe may see the new primary writable before it restarts.
                    InstancePollSeconds = 15,
                    PostMasterFailoverProcesses =
                    [
                        $"{Write("waiting")}; until test -e {_folder}/go; do sleep 0.1; done",
                    ],
                },
            Cancelled
        );
        // Start times come in whole seconds, so two starts within one second look the same.
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        fleet.Server(0).Kill();
        await WaitForHookAsync(fleet, times: 1);
        var key = (await fleet.StateAsync()).ActiveRecovery!.Plan!.Candidate;
        var successor = fleet.Server(key == fleet.Key(1) ? 1 : 2);

        await successor.StopAsync(Cancelled);
        await successor.RestartAsync(readOnly: true, Cancelled);
        await fleet.WaitForAsync("a probe sees the restart", async () =>
            (await fleet.Store.Members.ListAsync(fleet.ClusterId, Cancelled)).Any(member =>
                member.Key == key && member.Restarts > 0
            )
        );
        await ReleaseAsync();

        await fleet.WaitForAsync("the new primary is writable", async () =>
            await successor.QueryAsync<int>("SELECT @@read_only", Cancelled) == 0
        );
    }

    private Task WaitForHookAsync(Fleet fleet, int times) =>
        fleet.WaitForAsync("the hook runs", () => Task.FromResult(Lines.Count(line => line == "waiting") == times));

    private Task ReleaseAsync() => File.WriteAllTextAsync($"{_folder}/go", "", Cancelled);

    private string Write(string word) => $"echo {word} >>{_folder}/log";

    private Task<Fleet> StartAsync() =>
        Fleet.StartAsync(
            new TopologyOptions { Layout = TopologyLayout.ThreeNodes },
            options =>
                options with
                {
                    RunProcessHooks = true,
                    ProcessesTimeoutSeconds = 120,
                    OnFailureDetectionProcesses = [Write("detected")],
                    PreFailoverProcesses =
                    [
                        Write("first"),
                        $"{Write("waiting")}; until test -e {_folder}/go; do sleep 0.1; done",
                    ],
                    PostMasterFailoverProcesses = [Write("{successorPort}")],
                    PostUnsuccessfulFailoverProcesses = [Write("undo")],
                },
            Cancelled
        );
}
