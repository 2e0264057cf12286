using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>
/// What a round promises, all in one place so that it can be argued with. In both tables the first line that fits counts.
/// </summary>
internal static class Rules
{
    /// <summary>How long two servers may take writes as primaries: until one that wakes or comes back is made read-only.</summary>
    public static readonly TimeSpan TwoPrimaries = TimeSpan.FromSeconds(1.5);

    /// <summary>How long a server that came back with an older state may take writes: until that is noticed, perhaps by a manager that has just started, and another has the role.</summary>
    public static readonly TimeSpan OlderState = TimeSpan.FromSeconds(10);

    /// <summary>After its start the manager first has to find out how things are; what happens until then is not its fault.</summary>
    public static readonly TimeSpan ManagerStart = TimeSpan.FromSeconds(5);

    /// <summary>How far an asynchronous replica may be behind, on a machine that is busy.</summary>
    public static readonly TimeSpan Behind = TimeSpan.FromSeconds(2);

    /// <summary>How long a fleet may take to come to rest, once the last fault is over.</summary>
    public static readonly TimeSpan Rest = TimeSpan.FromSeconds(40);

    /// <summary>How long nothing may happen before it is at rest.</summary>
    public static readonly TimeSpan Calm = TimeSpan.FromSeconds(1.5);

    /// <summary>Acknowledged rows that the primary lacks at the end: may they be missing?</summary>
    public static readonly IReadOnlyList<LossRule> Losses =
    [
        new(
            "it was acknowledged by a server that had lost its role and was about to be fenced",
            loss => loss.WasReplaced,
            MayBeMissing: true
        ),
        new(
            "the server itself came back with an older state, before anybody had taken over",
            loss => loss.IsSetBack,
            MayBeMissing: true
        ),
        new(
            "nothing may be lost (require), and a commit waits for a replica",
            loss => loss.Settings is { Waiting: Waiting.OneReplica, LossPolicy: "require" },
            MayBeMissing: false
        ),
        new(
            "a commit waits for a replica, and the others were well",
            loss => loss.Settings.Waiting == Waiting.OneReplica && !loss.OthersFailed && !loss.HasStranger,
            MayBeMissing: false
        ),
        new(
            "a commit waits for a replica, and that one was lost or cannot apply",
            loss => loss.Settings.Waiting == Waiting.OneReplica,
            MayBeMissing: true
        ),
        new(
            "a commit waits for nobody, and this was the last that the server said",
            loss => loss.BeforeFault <= Behind,
            MayBeMissing: true
        ),
        new(
            "a commit waits for nobody, and those who had received it had failed as well",
            loss => loss.OthersFailed,
            MayBeMissing: true
        ),
        new("it had been there for long enough to be received by everybody", _ => true, MayBeMissing: false),
    ];

    /// <summary>How long nobody may be able to write, by what struck the primary. Far above what is measured: this is about being stuck and not about being fast.</summary>
    public static readonly IReadOnlyList<OutageRule> Outages =
    [
        new(
            "a full disk or a slow machine",
            strike => strike.Fault.Kind is FaultKind.FullDisk or FaultKind.Slow,
            TimeSpan.FromSeconds(40)
        ),
        new(
            "a hang or a cut: somebody has to be waited for",
            strike =>
                strike.Fault.Kind
                    is FaultKind.Hang
                        or FaultKind.CableCut
                        or FaultKind.ManagerCutOff
                        or FaultKind.ReplicaCutOff,
            TimeSpan.FromSeconds(20)
        ),
        new("everything else", _ => true, TimeSpan.FromSeconds(12)),
    ];

    /// <summary>Reasons for doing nothing whose truth the lab knows, by words of the product. Others are printed, to be read by a person.</summary>
    public static readonly IReadOnlyList<ReasonRule> Reasons =
    [
        new("is not acknowledged", facts =>
            facts.Round.Settings.BlockSeconds > 60 && facts.Strikes.Count(strike => strike.WasPrimary) > 1
        ),
        new("unreachablePrimary", facts =>
            facts.Strikes.Any(strike =>
                strike.Fault.Kind
                    is FaultKind.ManagerCutOff
                        or FaultKind.FullDisk
                        or FaultKind.Slow
                        or FaultKind.NoConnections
            )
        ),
        new("noWriteablePrimary", facts => !facts.Round.Settings.MakesPrimaryWritable),
        new("deadPrimaryAndReplicas", facts =>
            facts.Strikes.Count(strike => strike.TouchesServer) >= facts.Round.SourceOf.Count(source => source == 0)
        ),
        // That is the trouble, and not why nothing is done about it.
        new("deadPrimary ", _ => false),
        new("downtimed", _ => false),
        new("switched off", _ => false),
        new("is not enabled", _ => false),
    ];
}

/// <summary>A line of <see cref="Rules.Reasons"/>.</summary>
/// <param name="Words">What the reason has in it.</param>
/// <param name="IsTrue">Whether it was so.</param>
internal sealed record ReasonRule(string Words, Func<RoundFacts, bool> IsTrue);

/// <summary>A line of <see cref="Rules.Losses"/>.</summary>
/// <param name="Why">In words.</param>
/// <param name="Fits">When it holds.</param>
/// <param name="MayBeMissing">What follows.</param>
internal sealed record LossRule(string Why, Func<Loss, bool> Fits, bool MayBeMissing);

/// <summary>A line of <see cref="Rules.Outages"/>.</summary>
/// <param name="Why">In words.</param>
/// <param name="Fits">When it holds.</param>
/// <param name="Limit">What follows.</param>
internal sealed record OutageRule(string Why, Func<Strike, bool> Fits, TimeSpan Limit);
