using Ham4Db.Faults.Tests.Drawing;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>The judge's limits and its table of losses, in one place so that they can be reviewed.</summary>
/// <remarks>
/// The lab has these gaps. A TCP reset looks like a kill, so such partitions do not test the tolerance. Overlapping
/// partitions can yield a false <c>NeedlessFailover</c>. The judge checks that a majority existed before a promotion,
/// not that the manager used it. The shared store is one unmanaged MariaDB server and is never restored. Servers' clocks
/// never change, and the WAL archive stays reachable. No round reinstates a primary while its fence is delayed in TCP,
/// or combines <c>require</c> with a MySQL or MariaDB primary that starts writable. PostgreSQL's apply backlog is only a
/// replay delay, which a failover suspends.
/// </remarks>
internal static class Rules
{
    /// <summary>The factor on the tolerance when several primaries are silent together.</summary>
    public const int FleetPatience = 3;

    /// <summary>With more silent primaries than this, failovers are left to an operator.</summary>
    public const int MostSimultaneousFailovers = 3;

    /// <summary>How long two servers may accept writes while a manager reaches both.</summary>
    public static readonly TimeSpan TwoPrimaries = TimeSpan.FromSeconds(1.5);

    /// <summary>After its start a manager first has to probe the servers; it is not blamed for that time.</summary>
    public static readonly TimeSpan ManagerStart = TimeSpan.FromSeconds(5);

    /// <summary>A manager counts silence from the last answer, which may be this much earlier than the fault.</summary>
    public static readonly TimeSpan SilenceError = TimeSpan.FromSeconds(1);

    /// <summary>A failover that is under way when its primary returns may complete within this time.</summary>
    public static readonly TimeSpan InFlight = TimeSpan.FromSeconds(5);

    /// <summary>The documented wait of a failover for the write lease of a silent primary.</summary>
    public static readonly TimeSpan LeaseWait = TimeSpan.FromSeconds(8);

    /// <summary>How far an asynchronous replica may be behind in receiving, on a busy machine.</summary>
    public static readonly TimeSpan Behind = TimeSpan.FromSeconds(2);

    /// <summary>How long nobody may be able to commit, beyond the tolerance. This finds what is stuck, not what is slow.</summary>
    public static readonly TimeSpan Outage = TimeSpan.FromSeconds(12);

    /// <summary>How long a switchover may stop writes: its default budget and one second.</summary>
    public static readonly TimeSpan WriteStop = TimeSpan.FromSeconds(6);

    /// <summary>How long a cluster may take to come to rest after the last fault, beyond the tolerance.</summary>
    public static readonly TimeSpan Rest = TimeSpan.FromSeconds(25);

    /// <summary>How long a protected cluster may take to repair all members, which can include a rebuild.</summary>
    public static readonly TimeSpan Repair = TimeSpan.FromSeconds(90);

    /// <summary>Whether the settings allow an acknowledged row to be missing. The first line that fits counts.</summary>
    /// <remarks>A loss that is allowed must still be reported; see <see cref="LossRules"/>.</remarks>
    public static readonly IReadOnlyList<LossRule> Losses =
    [
        new("a switchover loses nothing", loss => loss.IsBySwitchover, MayBeMissing: false),
        new("the cluster is protected", loss => loss.IsProtected, MayBeMissing: false),
        new("the fault destroyed it, and nobody was promoted", loss => loss.IsSetBack, MayBeMissing: true),
        new("DataLossPolicy is require", loss => loss.Settings.LossPolicy == "require", MayBeMissing: false),
        new("a former primary acknowledged it", loss => loss.IsByFormerPrimary, MayBeMissing: true),
        new("a replica that may have had it failed or was cut off", loss => loss.OthersFailed, MayBeMissing: true),
        new(
            "the replica that acknowledged it may be the one that cannot apply",
            loss => loss.Settings.Waiting == Waiting.OneReplica && loss.HasStranger,
            MayBeMissing: true
        ),
        new(
            "commits waited for a replica, and all replicas were well",
            loss => loss.Settings.Waiting == Waiting.OneReplica && !loss.IsAfterRestart,
            MayBeMissing: false
        ),
        new("it was in flight when the primary failed", loss => loss.BeforeFault <= Behind, MayBeMissing: true),
        new("every replica had had time to receive it", _ => true, MayBeMissing: false),
    ];

    /// <summary>How long a manager may take to show a change: one poll, and time to act on it.</summary>
    public static TimeSpan Notice(Settings settings) => TimeSpan.FromSeconds(3 + settings.PollSeconds);

    /// <summary>How long it may take to show the result of a comparison, which can need a second poll.</summary>
    public static TimeSpan Report(Settings settings) => TimeSpan.FromSeconds(5 + (2 * settings.PollSeconds));
}

/// <summary>A line of <see cref="Rules.Losses"/>.</summary>
/// <param name="Why">In words.</param>
/// <param name="Fits">When it holds.</param>
/// <param name="MayBeMissing">What follows.</param>
internal sealed record LossRule(string Why, Func<Loss, bool> Fits, bool MayBeMissing);
