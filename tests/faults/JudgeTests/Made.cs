using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Network;
using Ham4Db.Faults.Tests.Workload;

namespace Ham4Db.Faults.Tests.JudgeTests;

/// <summary>Parts of made-up rounds: a primary with three replicas, observed for 100 s. Times are in seconds.</summary>
internal static class Made
{
    public static readonly string Old = Addresses.Server(0, 0);
    public static readonly string New = Addresses.Server(0, 1);
    public static readonly string Third = Addresses.Server(0, 2);
    public static readonly string Fourth = Addresses.Server(0, 3);
    public static readonly string Boss = Addresses.Manager(0);

    /// <summary>The faults, and optionally a promotion of the second server.</summary>
    public static RoundFacts Facts(double? promotedAt, params Strike[] strikes)
    {
        var round = new Round
        {
            Seed = 1,
            Engine = LabEngine.MariaDb,
            SourceOf = [-1, 0, 0, 0],
            Placement = Placement.Simple(4),
            Settings = new Settings(),
            Faults = [],
        };
        return new RoundFacts(round, [Old, New, Third, Fourth], At(100))
        {
            Strikes = strikes,
            Promotions = promotedAt is { } at ? [new Promotion(Old, New, At(at))] : [],
            Followings =
            [
                .. new[] { New, Third, Fourth }.Select(replica => new Following(replica, Old, Between(0, 10))),
            ],
        };
    }

    public static RoundFacts With(this RoundFacts facts, Settings settings) =>
        facts with
        {
            Round = facts.Round with { Settings = settings },
        };

    public static RoundFacts With(this RoundFacts facts, Placement placement) =>
        facts with
        {
            Round = facts.Round with { Placement = placement },
        };

    public static RoundFacts Saying(this RoundFacts facts, Statement said, double from = 0, double to = 100) =>
        facts with
        {
            Testimonies = [new Testimony(Boss, Between(from, to), said)],
        };

    public static RoundFacts Reporting(this RoundFacts facts, string verdict, string errors = "") =>
        facts with
        {
            Recoveries = [new RecoveryReport("deadPrimary", Old, New, verdict, errors)],
        };

    public static Statement Said(params string[] reasons) => new(Old, IsRecovering: false, [], reasons);

    public static Strike Hit(FaultKind kind, string host, double at, double? back = null) =>
        new(kind, host, At(at)) { BackAt = back is { } end ? At(end) : null };

    public static Strike CutOff(double at, double back, params string[] hosts)
    {
        string[] all =
        [
            Old,
            New,
            Third,
            Fourth,
            Boss,
            Addresses.Store,
            .. Enumerable.Range(1, 3).Select(cluster => Addresses.Server(cluster, 0)),
        ];
        return Hit(FaultKind.Partition, "", at, back) with { Cut = new Cut(hosts, [.. all.Except(hosts)]) };
    }

    public static Acknowledged Row(string server, double at) =>
        new((long)(at * 1000), "ledger", server, At(at - 0.01), At(at));

    public static IEnumerable<Acknowledged> Rows(string server, int from, int to) =>
        Enumerable.Range(from, to - from + 1).Select(at => Row(server, at));

    public static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    public static Span Between(double from, double to) => new(At(from), At(to));

    /// <summary>The kinds of some violations, separated by spaces.</summary>
    public static string Kinds(this IEnumerable<Wrong> wrongs) => string.Join(' ', wrongs.Select(wrong => wrong.Kind));
}
