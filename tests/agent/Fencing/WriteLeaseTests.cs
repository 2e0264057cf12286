using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;
using Microsoft.Extensions.Time.Testing;

namespace Ham4Db.Agent.Tests.Fencing;

public sealed class WriteLeaseTests
{
    private static readonly Uri[] Managers = [new("http://one.invalid"), new("http://two.invalid")];
    private static readonly FollowedSource Primary = FollowedSource.At("primary", isConnected: true);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_new_agent_has_the_managers_ask_each_witness_until_it_has_heard_it()
    {
        var lease = new WriteLease(new(), new([new("n2", "a2", "db1"), new("n3", "a3", "db1")]), _time);

        lease.HearReplica("n2", "a2", _time.GetTimestamp(), new("db1", IsConnected: true));

        Assert.Equal(["n3"], lease.LateWitnesses);
        Assert.Empty(lease.UnreachedWitnesses);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_primary_is_cut_off_together_with_a_manager_that_has_lost_a_standby_site(bool hasSilentSite)
    {
        var lease = LeaseOf(2);

        lease.HearManager(Managers[0], _time.GetTimestamp(), Grant(lease) with { HasSilentSite = hasSilentSite });

        Assert.Equal(hasSilentSite, lease.IsCutOff);
    }

    [Theory]
    [InlineData(2, 1, 0, 0, true)]
    [InlineData(3, 1, 0, 0, false)]
    [InlineData(2, 0, 2, 0, true)]
    [InlineData(2, 0, 1, 0, false)]
    [InlineData(2, 0, 1, 3, false)]
    [InlineData(1, 0, 1, 2, true)]
    public void Half_of_the_replicas_or_all_managers_renew_it(
        int replicas,
        int confirming,
        int granting,
        int members,
        bool holds
    )
    {
        var lease = LeaseOf(replicas);
        foreach (var manager in Managers.Take(granting))
        {
            lease.HearManager(manager, _time.GetTimestamp(), Grant(lease) with { Members = members });
        }
        foreach (var witness in lease.State.Witnesses.Take(confirming))
        {
            lease.HearReplica(witness.Name, "", _time.GetTimestamp(), Primary);
        }

        Assert.Equal(holds, lease.Holds);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.False(lease.Holds);
    }

    [Fact]
    public void Neither_a_late_answer_nor_a_repointed_replica_renews_it()
    {
        var lease = LeaseOf(2);
        var askedAt = _time.GetTimestamp();
        _time.Advance(TimeSpan.FromSeconds(5));
        lease.HearManager(Managers[0], _time.GetTimestamp(), Grant(lease));
        lease.HearManager(Managers[1], askedAt, Grant(lease));
        lease.HearReplica("0", "", askedAt, Primary);
        lease.HearReplica("1", "", _time.GetTimestamp(), FollowedSource.At("successor", isConnected: true));

        Assert.False(lease.Holds);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Only_all_managers_together_end_it(bool areEarlierRelease)
    {
        var lease = LeaseOf(2);
        var terms = areEarlierRelease ? null : Grant(lease, counts: false) with { Members = 3 };

        lease.HearManager(Managers[0], _time.GetTimestamp(), terms);
        Assert.True(lease.IsRequired);
        lease.HearManager(Managers[1], _time.GetTimestamp(), terms);
        Assert.False(lease.IsRequired);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_restarted_agent_waits_briefly_for_its_managers(bool answer)
    {
        var lease = LeaseOf(1);
        var waiting = lease.AwaitFirstRenewalAsync(
            TimeSpan.FromMilliseconds(1250),
            Task.CompletedTask,
            TestContext.Current.CancellationToken
        );
        Assert.False(waiting.IsCompleted);

        foreach (var manager in Managers.Where(_ => answer))
        {
            lease.HearManager(manager, _time.GetTimestamp(), Grant(lease));
        }
        _time.Advance(TimeSpan.FromMilliseconds(answer ? 20 : 1250));

        await waiting.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        Assert.Equal(answer, lease.Holds);
    }

    [Fact]
    public void One_manager_can_relay_the_confirmation_of_a_replica_whose_agent_is_not_reached()
    {
        var lease = LeaseOf(2);
        _time.Advance(TimeSpan.FromSeconds(31));
        var relayed = Grant(lease) with
        {
            Replicas = [new("0", "", Counts: true, ConfirmedMillisecondsAgo: 1000), new("1", "", Counts: true)],
        };

        lease.HearManager(Managers[0], _time.GetTimestamp(), relayed);

        Assert.True(lease.Holds);
        Assert.Equal(["0", "1"], lease.UnreachedWitnesses);
        _time.Advance(TimeSpan.FromSeconds(4));
        Assert.False(lease.Holds);
    }

    [Theory]
    [InlineData("first", false, true)]
    [InlineData("second", false, false)]
    [InlineData("second", true, true)]
    public void A_replica_that_has_restarted_wakes_a_suspended_primary_only_together_with_a_manager(
        string process,
        bool isGranted,
        bool holds
    )
    {
        var lease = LeaseOf(2);
        lease.HearReplica("0", "", _time.GetTimestamp(), Primary with { Process = "first" });
        _time.Advance(TimeSpan.FromSeconds(5));
        lease.Change(state => state with { IsSuspended = true });
        if (isGranted)
        {
            lease.HearManager(Managers[0], _time.GetTimestamp(), Grant(lease));
        }

        lease.HearReplica("0", "", _time.GetTimestamp(), Primary with { Process = process });

        Assert.Equal(holds, lease.Holds);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void A_manager_without_its_store_vouches_for_a_restarted_replica_only_with_the_current_term(
        bool hasCurrentTerm,
        bool isDisputed,
        bool holds
    )
    {
        var lease = LeaseOf(2);
        lease.HearReplica("0", "", _time.GetTimestamp(), Primary with { Process = "first" });
        _time.Advance(TimeSpan.FromSeconds(5));
        lease.Change(state => state with { IsSuspended = true });
        var withheld = new LeaseTerms(LeaseTerms.Withheld);
        lease.HearManager(
            Managers[0],
            _time.GetTimestamp(),
            withheld with
            {
                IsUnopposed = true,
                HasCurrentTerm = hasCurrentTerm,
            }
        );
        if (isDisputed)
        {
            lease.HearManager(Managers[1], _time.GetTimestamp(), withheld);
        }

        lease.HearReplica("0", "", _time.GetTimestamp(), Primary with { Process = "second" });

        Assert.Equal(holds, lease.Holds);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Managers_without_their_store_wake_a_suspended_primary_only_all_together(int managers, bool holds)
    {
        var lease = LeaseOf(2);
        lease.HearReplica("0", "", _time.GetTimestamp(), Primary with { Process = "first" });
        _time.Advance(TimeSpan.FromSeconds(5));
        lease.Change(state => state with { IsSuspended = true });

        foreach (var manager in Managers.Take(managers))
        {
            lease.HearManager(manager, _time.GetTimestamp(), new("withheld", [], IsUnopposed: true));
        }
        lease.HearReplica("0", "", _time.GetTimestamp(), Primary with { Process = "second" });

        Assert.Equal(holds, lease.Holds);
        Assert.Equal(2, lease.State.Witnesses.Count);
    }

    [Theory]
    [InlineData("withheld", true, true)]
    [InlineData("withheld", false, false)]
    [InlineData(LeaseTerms.Granted, false, false)]
    public async Task A_revocation_ends_only_a_withheld_lease_and_reports_only_a_suspension(
        string verdict,
        bool isSuspended,
        bool isReported
    )
    {
        var lease = LeaseOf(2);
        var askedAt = _time.GetTimestamp();
        lease.HearReplica("0", "", askedAt, Primary);
        lease.HearManager(Managers[0], askedAt, Grant(lease) with { Verdict = verdict });

        var revoking = lease.TryRevokeAsync(TestContext.Current.CancellationToken);
        lease.HearReplica("1", "", askedAt, Primary);
        lease.Change(state => state with { IsSuspended = isSuspended });
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(isReported, await revoking);
        Assert.Equal(verdict == LeaseTerms.Granted, lease.Holds);
        lease.HearReplica("0", "", _time.GetTimestamp(), Primary);
        Assert.True(lease.Holds);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void With_a_standby_site_only_a_manager_revives_an_expired_lease(bool hasStandbySite)
    {
        var lease = LeaseOf(2);
        var grant = Grant(lease) with { HasStandbySite = hasStandbySite };
        lease.HearManager(Managers[0], _time.GetTimestamp(), grant);
        lease.HearReplica("0", "", _time.GetTimestamp(), Primary);
        _time.Advance(TimeSpan.FromMinutes(1));

        lease.HearReplica("0", "", _time.GetTimestamp(), Primary);

        Assert.Equal(!hasStandbySite, lease.Holds);
        lease.HearManager(Managers[0], _time.GetTimestamp(), grant);
        Assert.True(lease.Holds);
    }

    private static LeaseTerms Grant(WriteLease lease, bool counts = true) =>
        new(LeaseTerms.Granted, [.. lease.State.Witnesses.Select(one => new LeaseReplica(one.Name, "", counts))]);

    private WriteLease LeaseOf(int replicas) =>
        new(
            new() { Server = new() { Addresses = Managers } },
            new([.. Enumerable.Range(0, replicas).Select(index => new Witness($"{index}", "", Primary.Digest))]),
            _time
        );
}
