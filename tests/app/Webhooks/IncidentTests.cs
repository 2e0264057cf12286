using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Api.Fixtures;
using Ham4Db.Functions.Tests.Webhooks.Fixtures;
using Microsoft.DurableTask.Client;

namespace Ham4Db.Functions.Tests.Webhooks;

/// <summary>One incident has one ID, one record, one alert and one all-clear, however many attempts it takes.</summary>
public sealed class IncidentTests
{
    private static readonly DateTimeOffset Then = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly InstanceKey Primary = new(DatabaseEngine.MySql, "db1", 3306);
    private static readonly InstanceKey Replica = new(DatabaseEngine.MySql, "db2", 3306);

    [Fact]
    public void Managers_without_their_store_give_an_incident_the_same_ID_and_the_next_one_another()
    {
        var calm = Detect(Detect(new(), Then, Dead(Then)), Then.AddSeconds(5));

        var returned = Detect(calm, Then.AddSeconds(30), Dead(Then));
        var one = Detect(calm, Then.AddHours(1), Dead(Then));
        var other = Detect(calm, Then.AddHours(1).AddSeconds(20), Dead(Then));

        Assert.Equal(calm.Incident!.Id, returned.Incident!.Id);
        Assert.NotEqual(calm.Incident.Id, one.Incident!.Id);
        Assert.Equal(one.Incident.Id, other.Incident!.Id);
        Assert.Equal(one.Incident.Id, one.FindIncident(Then.AddDays(1))?.Id);
    }

    [Fact]
    public async Task Failed_attempts_are_told_once_and_listed_once_and_their_end_is_told()
    {
        await using var receiver = await Receiver.StartAsync();
        await using var host = await DeliveryTests.StartAsync(Hooks.Endpoint(receiver));
        await host.AddClusterAsync("db", alias: "shop");

        foreach (var attempt in new[] { "first", "second", "third" })
        {
            await CallAsync(host, ClusterOperations.Detect, new[] { Dead(DateTimeOffset.UtcNow) });
            await AttemptAsync(
                host,
                new()
                {
                    Uid = attempt,
                    WasAttempted = true,
                    Errors = [$"The {attempt} error."],
                }
            );
        }

        await CallAsync(host, ClusterOperations.Detect, Array.Empty<Detection>());

        var told = await receiver.UntilAsync(3);
        Assert.Equal(
            ["detection", "post-unsuccessful-failover", "detection-ended"],
            told.Select(t => t.Type["io.ham4db.".Length..])
        );
        var listed = Assert.Single(
            (await host.GetAsync("/api/v2/recoveries?unacknowledged=true")).Raw.EnumerateArray()
        );
        Assert.Equal("third", DeliveryTests.Text(listed, "uid"));
        Assert.All(told, t =>
            Assert.Equal(DeliveryTests.Text(listed, "incidentId"), DeliveryTests.Text(t.Data, "incidentId"))
        );
        Assert.Equal(3, (await host.GetAsync("/api/v2/recoveries?attempts=true")).Raw.GetArrayLength());
    }

    [Fact]
    public void A_failure_does_not_end_while_its_recovery_runs()
    {
        var recovering = Detect(new(), Then, Dead(Then)) with { ActiveRecovery = Record("failover", 1, 2) };

        Assert.Single(Detect(recovering, Then.AddSeconds(5)).Detections);
        Assert.Empty(Detect(recovering with { ActiveRecovery = null }, Then.AddSeconds(5)).Detections);
    }

    [Theory, InlineData(0), InlineData(1)]
    public async Task A_failover_that_was_taken_for_abandoned_is_listed_as_the_success_that_it_was(int laterEpochs)
    {
        await using var host = await ApiHost.StartAsync();
        await host.AddClusterAsync("db", alias: "shop");
        var cluster = await DeliveryTests.ClusterAsync(host);
        await OpenAsync(host, "slow");
        var (state, version) = await host.Store.States.GetVersionedAsync(cluster, ApiHost.Cancellation);
        var left = RecoveryGate.EndLeft(state, state.ActiveRecovery!, DateTimeOffset.UtcNow) with
        {
            Epoch = state.Epoch + laterEpochs,
        };
        Assert.True(await host.Store.States.TrySaveAsync(cluster, left, version, ApiHost.Cancellation));
        await host.Store.Recoveries.SaveAsync(left.LastRecovery!, ApiHost.Cancellation);

        await CallAsync(
            host,
            ClusterOperations.CloseRecovery,
            new RecoveryOutcome
            {
                Uid = "slow",
                WasAttempted = true,
                Successor = Replica,
            }
        );

        // The next recovery saves an abandoned predecessor again.
        await OpenAsync(host, "next");
        var record = await host.Store.Recoveries.FindAsync("slow", ApiHost.Cancellation);
        Assert.Equal((RecoveryResult.Succeeded, Replica), (record!.Result, record.Successor));
    }

    [Fact]
    public void A_success_survives_the_merge_with_a_manager_that_took_it_for_abandoned()
    {
        var succeeded = Record("failover", 0, 5, Replica);
        var abandoned = Record("failover", 0, 4) with { Errors = [RecoveryRecord.Abandoned] };

        Assert.Same(succeeded, SharedStorage.KeepSuccess(abandoned, abandoned, succeeded));
        Assert.Same(abandoned, SharedStorage.KeepSuccess(abandoned, abandoned, succeeded with { Uid = "other" }));
    }

    [Fact]
    public void A_failover_supersedes_its_rivals_but_no_failure_that_needs_a_review()
    {
        RecoveryRecord[] kept =
        [
            Record("failover", 10, 15, Replica),
            Record("requested", 5, 6) with
            {
                IsForced = true,
            },
            Record("other server", 5, 6) with
            {
                Failed = Replica,
            },
            Record("other incident", 5, 6) with
            {
                IncidentId = "earlier",
            },
            Record("earlier release", 5, 6) with
            {
                IncidentId = null,
            },
            Record("failed again", 40, 41) with
            {
                NoticedAt = Then.AddSeconds(30),
            },
        ];
        RecoveryRecord[] superseded = [Record("retried", 1, 2), Record("rival", 11, 12), Record("late rival", 50, 51)];
        superseded[^1] = superseded[^1] with { Errors = [$"m2 holds the lock{RecoveryRecord.Rival}c."] };

        Assert.Equal(
            kept.Select(r => r.Uid),
            RecoveryAttempts.DropSuperseded([.. kept, .. superseded]).Select(r => r.Uid)
        );
    }

    [Theory]
    [InlineData("another")]
    [InlineData(null)]
    public void An_attempt_that_lost_to_a_failover_is_not_listed_whatever_its_incident(string? incident)
    {
        var rival = Record("rival", 11, 12) with
        {
            IncidentId = incident,
            Errors = [$"Nothing was changed{RecoveryRecord.Rival}c."],
        };
        var failover = Record("failover", 10, 15, Replica);

        Assert.Equal([failover], RecoveryAttempts.DropSuperseded([failover, rival]));
        Assert.Equal([rival], RecoveryAttempts.DropSuperseded([rival]));
    }

    [Fact]
    public void A_repair_that_two_managers_complete_is_listed_once()
    {
        RecoveryRecord[] repairs =
        [
            Record("later", 20, 21, Primary),
            Record("twin", 2, 4, Primary),
            Record("first", 1, 3, Primary),
        ];

        Assert.Equal(["later", "first"], RecoveryAttempts.DropSuperseded(repairs).Select(r => r.Uid));
    }

    private static RecoveryRecord Record(string uid, int start, int end, InstanceKey? successor = null) =>
        new()
        {
            Uid = uid,
            ClusterId = "c",
            IncidentId = "incident",
            Failed = Primary,
            Successor = successor,
            Status = successor is null ? RecoveryStatus.Failed : RecoveryStatus.Succeeded,
            NoticedAt = Then,
            StartedAt = Then.AddSeconds(start),
            EndedAt = Then.AddSeconds(end),
        };

    private static Detection Dead(DateTimeOffset at) =>
        new(Primary, AnalysisCode.DeadPrimary, "It is dead.", at) { ClusterName = "db1:3306", ClusterAlias = "shop" };

    private static ClusterState Detect(ClusterState state, DateTimeOffset now, params Detection[] seen) =>
        DetectionTransitions.Detect(state, "c", seen, TimeSpan.FromHours(1), now).State;

    private static async Task AttemptAsync(ApiHost host, RecoveryOutcome outcome)
    {
        await OpenAsync(host, outcome.Uid);
        await CallAsync(host, ClusterOperations.CloseRecovery, outcome);
    }

    // Long ago, so that its failure does not hold the next one back.
    private static async Task OpenAsync(ApiHost host, string uid)
    {
        var request = new RecoveryRequest
        {
            ClusterId = await DeliveryTests.ClusterAsync(host),
            ClusterName = "db1:3306",
            ClusterAlias = "shop",
            Primary = Primary,
            Kind = RecoveryKind.DeadPrimary,
            Code = AnalysisCode.DeadPrimary,
        };
        await CallAsync(
            host,
            ClusterOperations.OpenRecovery,
            new OpenRecovery(uid, request, DateTimeOffset.UtcNow.AddHours(-2))
        );
    }

    private static async Task CallAsync(ApiHost host, string operation, object input) =>
        await CallClusterEntity.CallAsync<object?>(
            host.Store,
            host.Service<DurableTaskClient>(),
            await DeliveryTests.ClusterAsync(host),
            operation,
            input,
            ApiHost.Cancellation
        );
}
