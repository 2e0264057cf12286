using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Records;

namespace Ham4Db.Functions.Tests.Recovery;

/// <summary>Server 2 has replaced server 1 without a loss, and server 1 has not rejoined yet.</summary>
public sealed class SuccessionTests
{
    private static readonly RecoveryRecord First = Change(epoch: 5, from: 1, to: 2, LossVerdict.None);

    private static readonly DemotedInstance Demotion = new()
    {
        Key = Key(1),
        RecoveryUid = First.Uid,
        Successor = Key(2),
        WasProtected = true,
        PromotedAt = "1:0/3000000",
    };

    [Fact]
    public void The_demotion_alone_proves_it_for_the_successor() =>
        Assert.True(Succession.IsLossless(Demotion, Key(2), []));

    [Fact]
    public void A_loss_before_the_demotion_does_not_matter() =>
        Assert.True(
            Succession.IsLossless(Demotion, Key(2), [First, Change(epoch: 4, from: 3, to: 1, LossVerdict.Known)])
        );

    [Theory]
    [InlineData(LossVerdict.None, true)]
    [InlineData(LossVerdict.Possible, false)]
    [InlineData(LossVerdict.Known, false)]
    public void Every_later_change_must_be_lossless(LossVerdict verdict, bool isProven)
    {
        var second = Change(epoch: 6, from: 2, to: 3, verdict);
        var back = Change(epoch: 7, from: 3, to: 2, LossVerdict.None);

        Assert.Equal(isProven, Succession.IsLossless(Demotion, Key(3), [second, First]));
        Assert.Equal(isProven, Succession.IsLossless(Demotion, Key(2), [back, second, First]));
    }

    [Fact]
    public void A_change_that_no_recovery_has_compared_proves_nothing()
    {
        Assert.False(Succession.IsLossless(Demotion, Key(3), [First]));
        Assert.False(
            Succession.IsLossless(Demotion, Key(4), [Change(epoch: 6, from: 3, to: 4, LossVerdict.None), First])
        );
    }

    [Fact]
    public void A_label_proves_nothing()
    {
        Assert.False(Succession.IsLossless(Demotion with { WasProtected = false, WasStale = true }, Key(2), [First]));
        Assert.False(Succession.IsLossless(Demotion with { PromotedAt = "" }, Key(2), [First]));
    }

    [Fact]
    public void A_restored_primary_is_noticed_anywhere_in_the_succession()
    {
        var second = Change(epoch: 6, from: 2, to: 3, LossVerdict.None);

        Assert.False(Succession.HasStalePrimary(Demotion, [second, First]));
        Assert.True(Succession.HasStalePrimary(Demotion, [second with { Code = AnalysisCode.OutdatedPrimary }, First]));
        Assert.True(Succession.HasStalePrimary(Demotion with { WasStale = true }, [First]));
    }

    private static InstanceKey Key(int number) => new(DatabaseEngine.OpenGauss, $"db{number}", 26000);

    private static RecoveryRecord Change(int epoch, int from, int to, LossVerdict verdict) =>
        new()
        {
            Uid = $"r{epoch}",
            ClusterId = "shop",
            Epoch = epoch,
            Kind = RecoveryKind.DeadPrimary,
            Failed = Key(from),
            Successor = Key(to),
            Plan = new()
            {
                Kind = RecoveryKind.DeadPrimary,
                ClusterId = "shop",
                OldPrimary = Key(from),
                Loss = DataLoss.Nothing with { Verdict = verdict },
            },
        };
}
