namespace Ham4Db.Functions.Api;

/// <summary>HealthStatus.</summary>
internal sealed record LegacyHealth(
    bool Healthy,
    string Hostname,
    string Token,
    bool IsActiveNode,
    LegacyNodeHealth ActiveNode,
    string? Error,
    IReadOnlyList<LegacyNodeHealth> AvailableNodes,
    string RaftLeader,
    bool IsRaftLeader,
    string RaftLeaderURI,
    string RaftAdvertise,
    IReadOnlyList<string>? RaftHealthyMembers
)
{
    public static LegacyHealth Of(LegacyNodeHealth node, string? error) =>
        new(
            error is null,
            node.Hostname,
            node.Token,
            IsActiveNode: true,
            node,
            error,
            [node],
            "",
            IsRaftLeader: false,
            "",
            "",
            RaftHealthyMembers: null
        );

    /// <summary>Of one of several managers that share a store.</summary>
    public static LegacyHealth Among(
        LegacyNodeHealth node,
        string? error,
        bool isLeader,
        ManagerRecord? leader,
        string address,
        IReadOnlyList<LegacyNodeHealth> living
    ) =>
        new(
            error is null,
            node.Hostname,
            node.Token,
            isLeader,
            living.FirstOrDefault(other => other.Token == leader?.Name) ?? node,
            error,
            living,
            HostOf(leader),
            isLeader,
            leader?.Address ?? "",
            address,
            [.. living.Select(other => other.Hostname)]
        );

    /// <summary>Host and port of a manager.</summary>
    public static string HostOf(ManagerRecord? manager) =>
        manager is { Address.Length: > 0 } ? new Uri(manager.Address).Authority : "";
}

/// <summary>NodeHealth; <c>LastSeenActive</c> is when the latest round of probes ended, in whichever process. <c>LastReported</c> alone is a time in orchestrator's own types, which read nothing but RFC 3339.</summary>
internal sealed record LegacyNodeHealth(
    string Hostname,
    string Token,
    string AppVersion,
    string FirstSeenActive,
    string LastSeenActive,
    string ExtraInfo,
    string Command,
    string DBBackend,
    DateTime LastReported
);
