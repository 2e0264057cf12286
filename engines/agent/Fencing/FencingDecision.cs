using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.Fencing;

/// <summary>Whether a primary must stop, from what its agent has seen.</summary>
internal static class FencingDecision
{
    // This covers the age of a witness's answer, the guard's tick and a busy host.
    private static readonly TimeSpan LeaseMargin = TimeSpan.FromSeconds(1.5);

    /// <summary>The rule that managers without write leases rely on.</summary>
    /// <param name="options">The limits.</param>
    /// <param name="isPrimary">What the instance is; null when it does not say, which may hide a primary.</param>
    /// <param name="sinceServer">Since a manager was last heard of.</param>
    /// <param name="sinceStandby">Since a synchronous standby was last seen streaming.</param>
    /// <returns>The reason to stop it; null to leave it.</returns>
    public static string? Decide(
        FencingOptions options,
        bool? isPrimary,
        TimeSpan sinceServer,
        TimeSpan sinceStandby
    ) =>
        options.Enabled && isPrimary != false && sinceServer >= options.After && sinceStandby >= options.After
            ? $"no manager for {sinceServer.TotalSeconds:0.#} s and no synchronous standby for {sinceStandby.TotalSeconds:0.#} s"
            : null;

    /// <summary>The longest time for which a primary that is cut off accepts writes; zero if it does not fence itself.</summary>
    public static TimeSpan Bound(FencingOptions options, StoredLease lease) =>
        lease.Witnesses.Count > 0 ? options.Lease + LeaseMargin
        : options.Enabled && !lease.IsOffered ? options.Longest
        : TimeSpan.Zero;
}
